name: Upload reports
description: Keeps the reports of a failed job, and the logs of its members.
inputs:
  name:
    description: The name of the job.
    required: true
runs:
  using: composite
  steps:
    - uses: actions/upload-artifact@v6
      with:
        name: reports-${{ inputs.name }}
        path: |
          **/target/*-reports
          **/target/runs
