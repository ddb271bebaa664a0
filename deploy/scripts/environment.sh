# Exports the variables of a systemd EnvironmentFile. Unlike the shell, systemd allows spaces without quotes and expands
# nothing, so the file must not be sourced.
read_environment() {
  [ -r "$1" ] || return 0
  while IFS= read -r _line; do
    _name=${_line%%=*} _value=${_line#*=}
    case $_value in
      \"*\") _value=$(printf '%s\n' "$_value" | sed 's/^"//; s/"$//; s/\\\(["\\`$]\)/\1/g') ;;
      \'*\') _value=$(printf '%s\n' "$_value" | sed "s/^'//; s/'\$//") ;;
      *) _value=$(printf '%s\n' "$_value" | sed 's/\\\(.\)/\1/g') ;;
    esac
    [ -z "$_name" ] || export "$_name=$_value"
  done <<LINES
$(sed -n -e ':line' -e 's/[[:space:]]*$//' -e '/^[^#;].*[^\\]\\$/{N; s/\\\n//; b line' -e '}' \
    -e 's/^[[:space:]]*\([A-Za-z_][A-Za-z0-9_]*\)[[:space:]]*=[[:space:]]*/\1=/p' "$1")
LINES
}
