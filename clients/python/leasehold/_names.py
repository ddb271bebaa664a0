"""Fills in the name of a decorator's lock from the arguments of a call."""

import re
from collections.abc import Collection, Mapping
from string import Formatter

_FORMATTER = Formatter()
# Stands for a field while the text around it is examined.
_FIELD = "\0"
# The default repr of objects, functions and generators, also within a container.
_ADDRESS = re.compile(r"<.* at 0x[0-9a-fA-F]+\b")


class NameTemplate:
    """Accepts only the syntax of ``str.format``, and only values that have the same text in every process."""

    def __init__(self, template: str, parameters: Collection[str]) -> None:
        self._template = template
        self._parts = list(_FORMATTER.parse(template))
        advice = (
            f'refer to a parameter in braces, as in "order-{{order.id}}". '
            f"The function's parameters are: {', '.join(parameters) or 'none'}"
        )
        for _, field, _, _ in self._parts:
            if field is not None and re.split(r"[.\[]", field)[0] not in parameters:
                raise ValueError(f"{{{field}}} in the lock name {template!r} is no parameter; {advice}")
        text = "".join(literal + ("" if field is None else _FIELD) for literal, field, _, _ in self._parts)
        if _other_syntax(parameters).search(text):
            raise ValueError(f"the lock name {template!r} looks like a template of another syntax; {advice}")

    def fill(self, arguments: Mapping[str, object]) -> str:
        return "".join(
            literal + ("" if field is None else self._text(field, spec or "", conversion, arguments))
            for literal, field, spec, conversion in self._parts
        )

    def _text(self, field: str, spec: str, conversion: str | None, arguments: Mapping[str, object]) -> str:
        value, _ = _FORMATTER.get_field(field, (), arguments)
        subject = f"{{{field}}} in the lock name {self._template!r}"
        if value is None:
            raise ValueError(f"{subject} is None, so unrelated calls would share one lock; pass a value")
        text = format(_FORMATTER.convert_field(value, conversion), spec.format_map(arguments))
        if isinstance(value, set | frozenset) or (not isinstance(value, str | bytes) and _ADDRESS.search(text)):
            raise ValueError(
                f"{subject} is {text}, which differs between processes, so the lock would exclude no other call; "
                f"refer to a stable attribute, as in {{{field}.id}}, or define __str__"
            )
        return text


def _other_syntax(parameters: Collection[str]) -> re.Pattern[str]:
    """Match ${id}, %s and %(id)s, and for a parameter id: $id, #id, /:id, <id>, <int:id> and {{id}}."""
    forms = [rf"\${_FIELD}", r"%(\(\w+\))?[sd]\b"]
    if names := "|".join(parameters):
        forms += [rf"([$#]|[-/]:)({names})\b", rf"<(\w+:)?({names})>", rf"\{{\s*({names})\b[^{_FIELD}]*\}}"]
    return re.compile("|".join(forms))
