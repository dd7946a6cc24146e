name: Bug report
description: Something does not work as documented.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        **Never paste an AppSecret, a client key, the cluster secret, a token or a pass.** Look for them in URLs too:
        `secret=`, `access_token=`, Redis passwords and webhook addresses. If one has been posted, change it at once;
        editing the issue does not remove it from the history.

        **Report a vulnerability privately**, with *Report a vulnerability* on the Security tab. See `docs/SECURITY.md`.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we reproduce it?
      description: Steps that work against `deploy/demo.sh` help most, because they need no WeChat account.
  - type: textarea
    id: setup
    attributes:
      label: Version and setup
      description: >-
        The output of `wxkeeper version`; one node or a cluster; the Redis version; the kind of app; and the SDK,
        if you use one.
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Log and status
      description: The node's log around that time, and the output of `wxkeeper status`.
      render: text
  - type: checkboxes
    id: secrets
    attributes:
      label: Before you submit
      options:
        - label: This report contains no secret, key or token.
          required: true
