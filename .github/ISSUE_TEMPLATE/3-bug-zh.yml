name: 问题反馈
description: 遇到报错，或者实际行为和文档不一致。
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        **请勿贴出 AppSecret、客户端密钥、集群密钥、token 或通行证。** URL 里的 `secret=`、`access_token=`，以及 Redis 密码、群机器人地址也要打码。万一贴出来了，请立即更换：即使修改 issue，编辑记录里仍然看得到。

        **安全漏洞请不要提 issue**，请通过 Security 页的 *Report a vulnerability* 私下报告，详见 `docs/SECURITY.md`。
  - type: textarea
    id: problem
    attributes:
      label: 问题描述
      description: 实际结果和期望结果分别是什么？有 errcode 和 errmsg 的话请一并附上。
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: 复现步骤
      description: 最好能在 `deploy/demo.sh` 启动的演示环境里复现，这样排查时不需要微信账号。
  - type: textarea
    id: setup
    attributes:
      label: 版本和环境
      description: 请提供 `wxkeeper version` 的输出、部署方式（单节点或集群）、Redis 版本、账号类型（公众号、小程序或企业微信）和所用的 SDK。
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: 日志和状态
      description: 出问题前后的节点日志，以及 `wxkeeper status` 的输出。请贴文本，不要截图。
      render: text
  - type: checkboxes
    id: secrets
    attributes:
      label: 提交前请确认
      options:
        - label: 以上内容不含任何密钥或 token。
          required: true
