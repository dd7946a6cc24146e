name: 功能建议
description: 希望 wxkeeper 增加或改进某项功能。
labels: [enhancement]
body:
  - type: markdown
    attributes:
      value: |
        **举例时请勿使用真实的 AppSecret、密钥或 token。** 安全漏洞请按 `docs/SECURITY.md` 的说明私下报告。
  - type: textarea
    id: problem
    attributes:
      label: 使用场景
      description: 你想解决什么问题？目前是怎么处理的？
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: 期望的方案
      description: 如果涉及微信的某个接口或某个 SDK，请附上文档链接。
