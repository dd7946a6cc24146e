name: Feature request
description: Suggest something that wxkeeper should do.
labels: [enhancement]
body:
  - type: markdown
    attributes:
      value: |
        **Never paste an AppSecret, a key or a token**, not even as an example. Report a vulnerability privately, as
        `docs/SECURITY.md` describes.
  - type: textarea
    id: problem
    attributes:
      label: What are you trying to do?
      description: Describe your situation, and how you manage today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: What would help?
      description: If it concerns one of WeChat's endpoints or an SDK, link to its documentation.
