name: Upload reports
description: Keeps the reports of a failed job, and the logs of its members.
inputs:
  name:
    description: The name of the job.
    required: true
runs:
  using: composite
  steps:
    # A failed test keeps its temporary directory, which only its owner can read.
    - shell: bash
      run: |
        cd "${TMPDIR:-/tmp}"
        $(command -v sudo) sh -c 'find junit* -name "*.log" ! -name "[0-9]*" | tar -cz -T -' >"$GITHUB_WORKSPACE/member-logs.tar.gz" || :
    - uses: actions/upload-artifact@v4
      with:
        name: reports-${{ inputs.name }}
        path: |
          member-logs.tar.gz
          **/target/*-reports
          **/target/runs
