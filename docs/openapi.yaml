openapi: 3.1.0
info:
  title: wxkeeper
  version: "1"
  summary: One WeChat access_token for everybody, from a cluster that does not die with its machine.
  description: |
    Every node answers every request, so ask any of them, or all of them through a load balancer.

    A caller names itself with its client key, as `Authorization: Bearer KEY` or as Basic authentication with the client's
    id and its key, or by its certificate. Who asks is looked at before what is asked. What a client may do is the list
    `can` of its entry in the configuration, its *scopes*; which apps it may ask about is the list `apps`:

    | scope | allows |
    |---|---|
    | `read` | tokens, tickets, JS-SDK signatures |
    | `refresh` | to report a token that WeChat refused |
    | `observe` | the status, the metrics |
    | `operate` | to hand leadership over, to replace a good token, to reload |

    A failure has a true HTTP status and the body `{"errcode": N, "errmsg": "..."}`; `errcode` is WeChat's own where WeChat
    answered, otherwise the status. The drop-in paths alone answer 200 with an `errcode`, as WeChat does.

    In the body of a request `null` means that a member is left out.

    Paths that answer GET answer HEAD too. Doubled slashes, slashes at the end and percent-encoded letters mean the path
    without them, but not for the status, the metrics and what operators ask; case matters. Paths below `/internal/` are
    for the nodes alone and are not described here.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:2130
    description: a node on this machine, or the load balancer of the demo
tags:
  - name: tokens
    description: What business servers come for.
  - name: drop-in
    description: |
      WeChat's own paths for SDKs that cannot be changed: the same query, the same body, the same shapes. Failures have
      the status 200 and an `errcode`: 40125 for a wrong secret, 40013 for an unknown appid if the secret is a client's
      key, 40002 for a wrong `grant_type`. The secret is the caller's client key or, where the app says
      `drop-in: appsecret`, its AppSecret.

      WeChat is lenient, and so is this: what is a parameter of the query here may be posted too, in the query, as a form
      (also `multipart/form-data`) or as JSON. `/cgi-bin/stable_token` takes a JSON body alone.
  - name: health
    description: For load balancers and supervisors. No key is needed; no answer holds a token, a secret or an address.
  - name: observation
    description: For people and their tools.
  - name: operation
    description: For operators. Each request is logged with who asked.

security:
  - bearer: []
  - basic: []
  - certificate: []

paths:
  /token:
    get:
      operationId: getToken
      tags: [tokens, drop-in]
      summary: The current access_token of an app.
      description: |
        Scope `read`. Answered from the node's memory; ask each time, or keep the token for at most a minute.

        With `grant_type` and `secret` this is a drop-in path, for SDKs that call it without `/cgi-bin`: the answer is that
        of `GET /cgi-bin/token`.
      security:
        - bearer: []
        - basic: []
        - certificate: []
        - dropInSecret: []
      parameters:
        - $ref: "#/components/parameters/AppID"
        - name: grant_type
          in: query
          description: Drop-in only.
          schema: { const: client_credential }
      responses:
        "200":
          description: The token; as a drop-in also a failure.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            X-Wxkeeper-Epoch: { $ref: "#/components/headers/Epoch" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: "#/components/schemas/Token"
                  - $ref: "#/components/schemas/DropInToken"
                  - $ref: "#/components/schemas/DropInFailure"
              examples:
                token:
                  value: { appid: wx0123456789abcdef, access_token: 89_fGk3…, expires_in: 6734 }
                stale:
                  summary: The node cannot confirm that it is up to date.
                  value: { appid: wx0123456789abcdef, access_token: 89_fGk3…, expires_in: 6734, stale: true }
                dropIn:
                  summary: With grant_type and secret.
                  value: { access_token: 89_fGk3…, expires_in: 6734 }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "414": { $ref: "#/components/responses/URITooLong" }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }
        "503":
          description: No token is within its life. A token that WeChat has refused is served on until a new one is there.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
            Retry-After: { $ref: "#/components/headers/RetryAfter" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Failure" }
              example: { errcode: 503, errmsg: there is no valid token of wx0123456789abcdef yet }

  /token/refresh:
    post:
      operationId: reportRefusedToken
      tags: [tokens]
      summary: Another token than the one that WeChat refused (passive refresh).
      description: |
        Scope `refresh`. For a caller whose token WeChat refused with 40001, 40014 or 42001. It names that token:

        - The token is an older one, or none that the leader knows: the newest is answered, and nobody asks WeChat.
        - Otherwise the leader asks WeChat whether it is really dead. If not, nothing is replaced (`still_valid`). That
          word answers every report for two seconds.
        - If it is, it is replaced once, however many callers report it.

        The request waits at most 10 s and is then answered 503, so set your timeout to 12 s.
        Repeating it is safe.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/RefusedToken" }
            example: { appid: wx0123456789abcdef, access_token: 89_aBc9… }
      responses:
        "200":
          description: The token to use.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            X-Wxkeeper-Epoch: { $ref: "#/components/headers/Epoch" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/RefreshedToken" }
              examples:
                older:
                  summary: The one named was older, or unknown; nobody asked WeChat.
                  value: { appid: wx0123456789abcdef, access_token: 89_fGk3…, expires_in: 6734, refreshed: false }
                stillValid:
                  summary: WeChat accepts the one named.
                  value:
                    appid: wx0123456789abcdef
                    access_token: 89_aBc9…
                    expires_in: 6734
                    refreshed: false
                    still_valid: true
                replaced:
                  summary: It was dead; here is a new one.
                  value: { appid: wx0123456789abcdef, access_token: 89_fGk3…, expires_in: 7199, refreshed: true }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "413": { $ref: "#/components/responses/ContentTooLarge" }
        "414": { $ref: "#/components/responses/URITooLong" }
        "415": { $ref: "#/components/responses/WrongType" }
        "429": { $ref: "#/components/responses/TooSoon" }
        "500": { $ref: "#/components/responses/InternalError" }
        "502": { $ref: "#/components/responses/RefusedByWeChat" }
        "503": { $ref: "#/components/responses/NotRefreshed" }

  /ticket:
    get:
      operationId: getTicket
      tags: [tokens]
      summary: The current ticket of an app.
      description: Scope `read`. The types that are kept are those of the app's list `tickets`.
      parameters:
        - $ref: "#/components/parameters/AppID"
        - name: type
          in: query
          required: true
          schema: { $ref: "#/components/schemas/TicketType" }
      responses:
        "200":
          description: The ticket.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Ticket" }
              example: { appid: wx0123456789abcdef, ticket: kgt8ON7y…, expires_in: 300 }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "414": { $ref: "#/components/responses/URITooLong" }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }
        "503": { $ref: "#/components/responses/NoTicket" }

  /jssdk/config:
    get:
      operationId: getJSSDKConfig
      tags: [tokens]
      summary: What `wx.config` needs for one page.
      description: |
        Scope `read`. The signature is made with the current `jsapi` ticket, which does not leave the cluster. Where the app
        has a list `js-domains`, the page must be on one of them.
      parameters:
        - $ref: "#/components/parameters/AppID"
        - name: url
          in: query
          required: true
          description: The URL of the page with its query.
          schema: { type: string, format: uri }
          example: https://shop.example.com/pay?order=7
      responses:
        "200":
          description: The members under the names that `wx.config` has for them.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/JSSDKConfig" }
              example:
                appId: wx0123456789abcdef
                timestamp: 1414587457
                nonceStr: Wm3WZYTPz0wzccnW
                signature: 0f9de62fce790f9a083d5c99e95740ceb90c27ed
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "414": { $ref: "#/components/responses/URITooLong" }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }
        "503": { $ref: "#/components/responses/NoTicket" }

  /card/signature:
    get:
      operationId: getCardSignature
      tags: [tokens]
      summary: What `wx.addCard` needs for one card.
      description: Scope `read`. The signature is made with the current `wx_card` ticket, which does not leave the cluster.
      parameters:
        - $ref: "#/components/parameters/AppID"
        - name: card_id
          in: query
          description: The card.
          schema: { type: string, maxLength: 128 }
        - name: code
          in: query
          description: The card's code, where it has one of its own.
          schema: { type: string, maxLength: 128 }
        - name: openid
          in: query
          description: The one user who may take it, if only one may.
          schema: { type: string, maxLength: 128 }
      responses:
        "200":
          description: The members under the names that a card's `cardExt` has for them.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema:
                type: object
                required: [timestamp, nonce_str, signature]
                properties:
                  timestamp: { type: integer }
                  nonce_str: { type: string }
                  signature: { type: string, pattern: "^[0-9a-f]{40}$" }
              example: { timestamp: 1404896688, nonce_str: "123", signature: f137ab68b7f8112d20ee528ab6074564e2796250 }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "414": { $ref: "#/components/responses/URITooLong" }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }
        "503": { $ref: "#/components/responses/NoTicket" }

  /cgi-bin/token:
    get:
      operationId: dropInToken
      tags: [drop-in]
      summary: The current token, in WeChat's shape.
      description: |
        Scope `read`. `expires_in` is the number of seconds truly left. Each call gives the cached token; none is fetched.
        A program that asks again after a refusal cannot be told from one that reads; use `POST /token/refresh` for that.
      security:
        - dropInSecret: []
      parameters:
        - name: grant_type
          in: query
          required: true
          schema: { const: client_credential }
        - $ref: "#/components/parameters/DropInAppID"
      responses:
        "200": { $ref: "#/components/responses/DropInToken" }

  /cgi-bin/stable_token:
    post:
      operationId: dropInStableToken
      tags: [drop-in]
      summary: The same, for SDKs that use the stable token.
      description: |
        Scope `read`; with `force_refresh: true` also `refresh`. That counts as a report of the token now current: the
        leader asks WeChat whether it is dead, and replaces it only then, under the same limits as `POST /token/refresh`.
        It is never passed on to WeChat as it is.

        The secret is a member of the body.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/StableTokenRequest" }
            example:
              grant_type: client_credential
              appid: wx0123456789abcdef
              secret: wxk_what-keygen-printed
              force_refresh: false
      responses:
        "200": { $ref: "#/components/responses/DropInToken" }

  /cgi-bin/ticket/getticket:
    get:
      operationId: dropInTicket
      tags: [drop-in]
      summary: The current ticket, in WeChat's shape.
      description: Whoever has a valid token of one of the cluster's apps gets that app's ticket.
      security: []
      parameters:
        - name: access_token
          in: query
          required: true
          schema: { type: string }
        - name: type
          in: query
          required: true
          schema: { $ref: "#/components/schemas/TicketType" }
      responses:
        "200":
          description: The ticket, or a failure.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: "#/components/schemas/DropInTicket"
                  - $ref: "#/components/schemas/DropInFailure"
              examples:
                ticket:
                  value: { errcode: 0, errmsg: ok, ticket: kgt8ON7y…, expires_in: 300 }

  /cgi-bin/gettoken:
    get:
      operationId: dropInWeComToken
      tags: [drop-in]
      summary: The current token of a WeCom application, in WeCom's shape.
      description: Scope `read`.
      security: []
      parameters:
        - name: corpid
          in: query
          required: true
          schema: { type: string }
        - name: corpsecret
          in: query
          required: true
          description: "The caller's client key or, where the app says `drop-in: appsecret`, the application's secret."
          schema: { type: string }
      responses:
        "200":
          description: The token, or a failure.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            X-Wxkeeper-Epoch: { $ref: "#/components/headers/Epoch" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: "#/components/schemas/DropInWeComToken"
                  - $ref: "#/components/schemas/DropInFailure"
              examples:
                token:
                  value: { errcode: 0, errmsg: ok, access_token: 89_fGk3…, expires_in: 6734 }

  /livez:
    get:
      operationId: getLiveness
      tags: [health]
      summary: Whether the node's loop turns.
      description: Never looks at Redis, WeChat or other nodes, so that no outage of those restarts a node.
      security: []
      responses: &livez
        "200":
          description: The loop has turned within 10 s.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema:
                type: object
                required: [alive]
                properties:
                  alive: { const: true }
              example: { alive: true }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "503": { $ref: "#/components/responses/No" }
    head: { operationId: headLiveness, tags: [health], summary: As GET without a body., security: [], responses: *livez }
    options:
      operationId: optionsLiveness
      tags: [health]
      summary: The same status, without a body.
      security: []
      responses: { "200": { $ref: "#/components/responses/Bodiless" }, "503": { $ref: "#/components/responses/Bodiless" } }

  /readyz:
    get:
      operationId: getReadiness
      tags: [health]
      summary: Whether the node may be asked for tokens.
      description: |
        200 when the node is not shutting down, is in step with the cluster, and can serve every app of which the cluster
        holds a valid token. Apps without one are named in `degraded` and take no node out. 503 at the first start until
        every app was asked for once, and when there is no valid token of any app.
      security: []
      responses: &readyz
        "200":
          description: It may be asked.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Readiness" }
              example: { degraded: [], ready: true, reasons: [] }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "503":
          description: It may not; `reasons` says why.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Readiness" }
              example:
                degraded: []
                errcode: 503
                errmsg: "not ready: it is shutting down"
                ready: false
                reasons: [draining]
    head: { operationId: headReadiness, tags: [health], summary: As GET without a body., security: [], responses: *readyz }
    options:
      operationId: optionsReadiness
      tags: [health]
      summary: The same status, without a body.
      security: []
      responses: { "200": { $ref: "#/components/responses/Bodiless" }, "503": { $ref: "#/components/responses/Bodiless" } }

  /leader:
    get:
      operationId: isLeader
      tags: [health]
      summary: Whether the node leads, judged by its own lease deadline.
      security: []
      responses: &leader
        "200":
          description: It leads.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema:
                type: object
                required: [leader]
                properties:
                  leader: { const: true }
              example: { leader: true }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "503": { $ref: "#/components/responses/No" }
    head: { operationId: headLeader, tags: [health], summary: As GET without a body., security: [], responses: *leader }
    options:
      operationId: optionsLeader
      tags: [health]
      summary: The same status, without a body.
      security: []
      responses: { "200": { $ref: "#/components/responses/Bodiless" }, "503": { $ref: "#/components/responses/Bodiless" } }

  /follower:
    get:
      operationId: isFollower
      tags: [health]
      summary: Whether the node does not lead.
      security: []
      responses: &follower
        "200":
          description: It does not lead.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema:
                type: object
                required: [follower]
                properties:
                  follower: { const: true }
              example: { follower: true }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "503": { $ref: "#/components/responses/No" }
    head: { operationId: headFollower, tags: [health], summary: As GET without a body., security: [], responses: *follower }
    options:
      operationId: optionsFollower
      tags: [health]
      summary: The same status, without a body.
      security: []
      responses: { "200": { $ref: "#/components/responses/Bodiless" }, "503": { $ref: "#/components/responses/Bodiless" } }

  /health:
    get:
      operationId: getHealth
      tags: [health]
      summary: How the node is.
      description: The status is that of `/readyz`.
      security: []
      responses: &health
        "200":
          description: The node is ready.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Health" }
              example: &healthExample
                apps:
                  ill: [{ appid: wx0123456789abcdef, errcode: 40164, uncertain: false, seconds_left: 90 }]
                  total: 3
                  well: 2
                epoch: 1795778147
                leader: a
                lease_left_ms: 2750
                node: a
                ready: true
                reasons: []
                redis: reachable
                role: leader
                stale: false
                sync_age_ms: 310
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "503":
          description: It is not.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Health" }
    head: { operationId: headHealth, tags: [health], summary: As GET without a body., security: [], responses: *health }
    options:
      operationId: optionsHealth
      tags: [health]
      summary: The same status, without a body.
      security: []
      responses: { "200": { $ref: "#/components/responses/Bodiless" }, "503": { $ref: "#/components/responses/Bodiless" } }

  /status:
    get:
      operationId: getStatus
      tags: [observation]
      summary: The cluster as this node sees it.
      description: Scope `observe`. Tokens appear as fingerprints, the same on every node.
      parameters:
        - name: search
          in: query
          description: A part of the appid, or WeChat's code for what is wrong; all if it is left out.
          schema: { type: string, maxLength: 100 }
        - name: sort
          in: query
          description: |
            What comes first: those in trouble, by name, what ends soonest, what was rotated most often today.
          schema: { type: string, enum: [state, appid, left, rotations], default: state }
        - name: page
          in: query
          description: After the last page comes the last.
          schema: { type: integer, minimum: 1, maximum: 1000000, default: 1 }
        - name: limit
          in: query
          description: How many apps and tickets a page has.
          schema: { type: integer, minimum: 1, maximum: 1000, default: 1000 }
      responses:
        "200":
          description: The status.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Status" }
              example:
                apps:
                  - age_seconds: 466
                    appid: wx0123456789abcdef
                    epoch: 1795778147
                    fingerprint: 9f86d081884c7d65
                    uncertain: false
                    life_seconds: 7200
                    line: stable
                    next_attempt_seconds: 6439
                    rotations_today: 3
                    seconds_left: 6734
                    state: well
                    version: 1795813187084
                    well: true
                counters:
                  external_rotations: 0
                  forwards: 0
                  refreshes_asked: 1
                  refreshes_done: 3
                  refreshes_failed: 0
                  renewals_failed: 0
                  restorations: 0
                  seconds_left: 6734
                  stale_publications: 0
                  start_time: "2026-11-25T08:00:00Z"
                  terms: 1
                  timer_runs: 93421
                  unknown_calls: 0
                epoch: 1795778147
                leader: a
                lease_left_ms: 2750
                level: well
                listing: { found: 1, limit: 1000, page: 1, pages: 1, total: 1 }
                node:
                  address: http://10.0.0.11:2130
                  incarnation: 4bf92f3577b34da6
                  lease_left_ms: 2750
                  name: a
                  role: leader
                  uptime_seconds: 35033
                nodes:
                  - address: http://10.0.0.11:2130
                    apps_differ: false
                    last_seen_ms: 120
                    incarnation: 4bf92f3577b34da6
                    leader: true
                    name: a
                    wechat: fit
                ready: true
                reasons: []
                redis: reachable
                stale: false
                summary: The app is well
                sync_age_ms: 310
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }

  /history:
    get:
      operationId: getHistory
      tags: [observation]
      summary: Who led and why that changed, and what became of tokens.
      description: |
        Scope `observe`. Newest first; every node tells the same, by the clock of Redis. Tokens appear as fingerprints.
      parameters:
        - name: appid
          in: query
          description: Whose tokens and tickets; everybody's if it is left out. Who led is told in any case.
          schema: { type: string }
          example: wx0123456789abcdef
        - name: limit
          in: query
          description: How many entries each of the two lists has at most.
          schema: { type: integer, minimum: 1, maximum: 2000, default: 50 }
      responses:
        "200":
          description: The history.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/History" }
              example:
                rotations:
                  - appid: wx0123456789abcdef
                    at_ms: 1795813187496
                    fingerprint: 1e437a7880d58a61
                    node: b
                    outcome: done
                    reason: renewal was due
                    summary: fetched a new token, valid for 7200 s
                    took_ms: 412
                    what: rotation
                terms:
                  - at_ms: 1795813181237
                    epoch: 1795778148
                    node: b
                    outcome: done
                    reason: a did not renew the lease
                    summary: took the lease
                    what: takeover
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }
        "503":
          description: Redis does not answer, or refuses to.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
            Retry-After: { $ref: "#/components/headers/RetryAfter" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Failure" }
              example: { errcode: 503, errmsg: Redis does not tell the history now }

  /metrics:
    get:
      operationId: getMetrics
      tags: [observation]
      summary: The node's metrics, for Prometheus.
      description: Scope `observe`.
      parameters:
        - name: apps
          in: query
          description: Have every app told by itself, not those alone that are ill.
          schema: { type: string, enum: [all] }
      responses:
        "200":
          description: Prometheus' text format.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            text/plain:
              schema: { type: string }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }

  /:
    get:
      operationId: getStatusPage
      tags: [observation]
      summary: The status for people, kept up to date, in Chinese or English.
      description: |
        Scope `observe`. A browser asks for the client's id and key. Whoever has the scope `operate` too sees buttons.
      parameters:
        - name: language
          in: query
          description: What the browser shall remember; as it prefers if it is left out.
          schema: { type: string, enum: [en, zh-CN] }
        - name: search
          in: query
          description: A part of the appid, or WeChat's code for what is wrong; all if it is left out.
          schema: { type: string, maxLength: 100 }
        - name: sort
          in: query
          description: |
            What comes first: those in trouble, by name, what ends soonest, what was rotated most often today.
          schema: { type: string, enum: [state, appid, left, rotations], default: state }
        - name: page
          in: query
          description: After the last page comes the last.
          schema: { type: integer, minimum: 1, maximum: 1000000, default: 1 }
      responses:
        "200":
          description: The page.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            text/html:
              schema: { type: string }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }

  /openapi.yaml:
    get:
      operationId: getDescription
      tags: [observation]
      summary: This description.
      security: []
      responses:
        "200":
          description: OpenAPI 3.1.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
          content:
            application/yaml:
              schema: { type: object }

  /operate/step-down:
    post:
      operationId: stepDown
      tags: [operation]
      summary: The leader hands over to anybody.
      description: |
        Scope `operate`. Only the leader does it; the answer comes when another node leads.
      responses:
        "200": { $ref: "#/components/responses/HandedOver" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "409":
          description: No other node could take over.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/NotHandedOver" }
              example: { errcode: 409, errmsg: no other node could take over }
        "415": { $ref: "#/components/responses/WrongType" }
        "421": { $ref: "#/components/responses/NotLeader" }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }
        "503": { $ref: "#/components/responses/NotAudited" }
        "504": { $ref: "#/components/responses/NobodyLeads" }

  /operate/refresh:
    post:
      operationId: rotate
      tags: [operation]
      summary: A new token although the current one may be good.
      description: |
        Scope `operate`. Ignores any back-off; two orders are at least a minute apart. A key that also has the scope `read`
        gets the token too.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                appid:
                  type: [string, "null"]
                  description: May be left out when the key may use exactly one app.
            example: { appid: wx0123456789abcdef }
      responses:
        "200":
          description: The new token.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            X-Wxkeeper-Epoch: { $ref: "#/components/headers/Epoch" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Rotated" }
              example:
                appid: wx0123456789abcdef
                fingerprint: 9f86d081884c7d65
                expires_in: 7199
                refreshed: true
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "413": { $ref: "#/components/responses/ContentTooLarge" }
        "415": { $ref: "#/components/responses/WrongType" }
        "429": { $ref: "#/components/responses/TooSoon" }
        "500": { $ref: "#/components/responses/InternalError" }
        "502": { $ref: "#/components/responses/RefusedByWeChat" }
        "503": { $ref: "#/components/responses/NotRefreshed" }

  /operate/reload:
    post:
      operationId: reload
      tags: [operation]
      summary: Read this node's configuration again.
      description: |
        Scope `operate`. Takes over apps and clients; the other sections count when the node is started again. A mistake
        anywhere in the file changes nothing.
      responses:
        "200":
          description: What has changed.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Reloaded" }
              example: { added: [wx1111], removed: [], changed: [wx2222], apps: 12, clients: 4, needs_restart: [node] }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "405": { $ref: "#/components/responses/MethodNotAllowed" }
        "415": { $ref: "#/components/responses/WrongType" }
        "422":
          description: The configuration has mistakes; nothing was changed.
          headers:
            X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
            Cache-Control: { $ref: "#/components/headers/NoStore" }
          content:
            application/json:
              schema:
                type: object
                required: [errcode, errmsg, problems]
                properties:
                  errcode: { type: integer, const: 422 }
                  errmsg: { type: string }
                  problems: { type: array, items: { type: string }, description: "Every mistake, by key path." }
        "429": { $ref: "#/components/responses/TooManyKeys" }
        "500": { $ref: "#/components/responses/InternalError" }
        "503": { $ref: "#/components/responses/NotAudited" }

components:
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      description: The client key.
    basic:
      type: http
      scheme: basic
      description: The client's id and its key, for browsers and older clients.
    certificate:
      type: mutualTLS
      description: Where `node.tls.client-ca` is set. A request with a key is judged by the key.
    dropInSecret:
      type: apiKey
      in: query
      name: secret
      description: |
        The client key or, where the app says `drop-in: appsecret`, the AppSecret. For SDKs that cannot send a header. A URL
        ends up in the logs of proxies, so prefer the header where you can.

  parameters:
    AppID:
      name: appid
      in: query
      description: The app. May be left out when the key may use exactly one.
      schema: { type: string }
      example: wx0123456789abcdef
    DropInAppID:
      name: appid
      in: query
      required: true
      description: One of the cluster's apps, which the key may use.
      schema: { type: string }
      example: wx0123456789abcdef

  headers:
    Node:
      description: The node that answers.
      schema: { type: string }
      example: a
    Epoch:
      description: The epoch in which the token was published. It comes with every token, and with no failure.
      schema: { type: integer }
      example: 7
    NoStore:
      description: No cache may keep the answer.
      schema: { const: no-store }
    RetryAfter:
      description: When asking again makes sense, in whole seconds.
      schema: { type: integer, minimum: 1 }
      example: 2
    Challenge:
      description: How to name oneself.
      schema: { type: string }
      example: Basic realm="wxkeeper"
    Allow:
      description: The methods that the path answers.
      schema: { type: string }
      example: GET, HEAD

  responses:
    Bodiless:
      description: As GET, without a body.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
        Allow: { $ref: "#/components/headers/Allow" }
    "No":
      description: It is not so.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 503, errmsg: this node does not lead }
    BadRequest:
      description: The request makes no sense; `errmsg` says why.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 400, errmsg: "appid is missing: this key may use more than one app, or none" }
    Unauthorized:
      description: No key, or an unknown one. Asked before anything else is looked at.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
        WWW-Authenticate: { $ref: "#/components/headers/Challenge" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example:
            errcode: 401
            errmsg: "name yourself: Authorization: Bearer KEY, or Basic with your client id and key"
    Forbidden:
      description: |
        The key lacks the scope, or the right to this app; or a browser sends its stored user and password with a POST
        that a page of another site makes it send.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 403, errmsg: this key does not have the right to refresh }
    NotFound:
      description: The cluster does not keep this app. Told only to callers of all apps; others get 403.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 404, errmsg: this cluster does not keep the app of that appid }
    MethodNotAllowed:
      description: The path does not answer that method.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
        Allow: { $ref: "#/components/headers/Allow" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 405, errmsg: this path does not answer that method }
    ContentTooLarge:
      description: The body is longer than 16 KiB.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 413, errmsg: the body is longer than 16384 bytes }
    URITooLong:
      description: Path and query are longer than 4 KiB.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 414, errmsg: the path and query are longer than 4096 bytes }
    WrongType:
      description: |
        The body is compressed; or it was sent to `/operate/…` with Basic authentication and is not called
        `application/json`, as a form on any page could send it.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 415, errmsg: a body must not be compressed }
    TooManyKeys:
      description: Too many unknown keys come from this address, or the client has 32 status requests in progress.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
        Retry-After: { $ref: "#/components/headers/RetryAfter" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 429, errmsg: "this key is unknown, and too many such come from your address" }
    InternalError:
      description: A fault of wxkeeper; the node's log names it.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 500, errmsg: something went wrong here; this node's log says what }
    TooSoon:
      description: This app was refreshed too recently, or tokens are reported or unknown keys tried too often from here.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
        Retry-After: { $ref: "#/components/headers/RetryAfter" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example:
            errcode: 429
            errmsg: this app was refreshed too recently or too often; its newest token is at GET /token
    RefusedByWeChat:
      description: WeChat refused the leader's last request for a token, which may predate yours; `errcode` is WeChat's.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
        Retry-After: { $ref: "#/components/headers/RetryAfter" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 45009, errmsg: "the last attempt to get a token failed: reach max api daily quota limit" }
    NotRefreshed:
      description: |
        No leader answered in time, the leader does not keep the app, too many callers are waiting, or the last attempt
        to ask WeChat failed.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
        Retry-After: { $ref: "#/components/headers/RetryAfter" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 503, errmsg: no leader was found in time; try again }
    NoTicket:
      description: There is no valid ticket.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
        Retry-After: { $ref: "#/components/headers/RetryAfter" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
    DropInToken:
      description: The token, or a failure.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        X-Wxkeeper-Epoch: { $ref: "#/components/headers/Epoch" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema:
            oneOf:
              - $ref: "#/components/schemas/DropInToken"
              - $ref: "#/components/schemas/DropInFailure"
          examples:
            token:
              value: { access_token: 89_fGk3…, expires_in: 6734 }
            wrongSecret:
              value: { errcode: 40125, errmsg: invalid appsecret }
    HandedOver:
      description: Another node leads.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/HandedOver" }
          example: { epoch: 1795778148, gap_ms: 9, leader: b, took_ms: 212 }
    NotLeader:
      description: This node does not lead. The body says who does, as far as known.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/NotHandedOver" }
          example:
            address: http://10.0.0.11:2130
            epoch: 1795778147
            errcode: 421
            errmsg: this node does not lead; a does, ask it
            leader: a
    NobodyLeads:
      description: It has stepped down, but no other node took over in time.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 504, errmsg: "this node has stepped down, but no other node has taken over" }
    NotAudited:
      description: The audit cannot be written, so nothing was done.
      headers:
        X-Wxkeeper-Node: { $ref: "#/components/headers/Node" }
        Cache-Control: { $ref: "#/components/headers/NoStore" }
        Retry-After: { $ref: "#/components/headers/RetryAfter" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Failure" }
          example: { errcode: 503, errmsg: "the audit cannot be written, so nothing was done: No space left on device" }
  schemas:
    Failure:
      type: object
      required: [errcode, errmsg]
      properties:
        errcode:
          type: integer
          description: WeChat's code where WeChat answered, otherwise the HTTP status.
        errmsg:
          type: string
          description: For the caller's log. Holds no secret.
      examples:
        - { errcode: 503, errmsg: there is no valid token of wx0123456789abcdef yet }
    Seconds:
      type: integer
      minimum: 0
      description: Whole seconds truly left, counted from before the request that fetched it.
    Token:
      type: object
      required: [appid, access_token, expires_in]
      properties:
        appid: { type: string }
        access_token: { type: string }
        expires_in: { $ref: "#/components/schemas/Seconds" }
        stale:
          const: true
          description: |
            There while the node cannot confirm that it is up to date, as when Redis is away.
            The token is the newest that this node knows.
      examples:
        - { appid: wx0123456789abcdef, access_token: 89_fGk3…, expires_in: 6734 }
    RefusedToken:
      type: object
      required: [access_token]
      properties:
        appid:
          type: [string, "null"]
          description: May be left out when the key may use exactly one app.
        access_token:
          type: string
          minLength: 1
          maxLength: 8192
          description: The token that WeChat refused.
      examples:
        - { appid: wx0123456789abcdef, access_token: 89_aBc9… }
    RefreshedToken:
      allOf:
        - $ref: "#/components/schemas/Token"
        - type: object
          required: [refreshed]
          properties:
            refreshed:
              type: boolean
              description: Whether the token was replaced for this report.
            still_valid:
              const: true
              description: There when WeChat accepts the token named; nothing was replaced.
      examples:
        - { appid: wx0123456789abcdef, access_token: 89_fGk3…, expires_in: 7199, refreshed: true }
    TicketType:
      enum: [jsapi, wx_card, agent_config]
    Ticket:
      type: object
      required: [appid, ticket, expires_in]
      properties:
        appid: { type: string }
        ticket: { type: string }
        expires_in: { $ref: "#/components/schemas/Seconds" }
      examples:
        - { appid: wx0123456789abcdef, ticket: kgt8ON7y…, expires_in: 300 }
    JSSDKConfig:
      type: object
      required: [appId, timestamp, nonceStr, signature]
      properties:
        appId: { type: string }
        timestamp: { type: integer, description: Seconds since 1970. }
        nonceStr: { type: string }
        signature: { type: string, pattern: "^[0-9a-f]{40}$" }
      examples:
        - appId: wx0123456789abcdef
          timestamp: 1414587457
          nonceStr: Wm3WZYTPz0wzccnW
          signature: 0f9de62fce790f9a083d5c99e95740ceb90c27ed
    StableTokenRequest:
      type: object
      required: [grant_type, appid, secret]
      properties:
        grant_type: { const: client_credential }
        appid: { type: string }
        secret:
          type: string
          description: "The client key or, where the app says `drop-in: appsecret`, the AppSecret."
        force_refresh:
          description: Also as a text, or as 0 or 1, as programs send it.
          enum: [true, false, "true", "false", 0, 1, "0", "1", "", null]
          default: false
      examples:
        - { grant_type: client_credential, appid: wx0123456789abcdef, secret: wxk_what-keygen-printed }
    DropInToken:
      type: object
      required: [access_token, expires_in]
      properties:
        access_token: { type: string }
        expires_in: { $ref: "#/components/schemas/Seconds" }
      additionalProperties: false
      examples:
        - { access_token: 89_fGk3…, expires_in: 6734 }
    DropInTicket:
      type: object
      required: [errcode, errmsg, ticket, expires_in]
      properties:
        errcode: { const: 0 }
        errmsg: { const: ok }
        ticket: { type: string }
        expires_in: { $ref: "#/components/schemas/Seconds" }
      examples:
        - { errcode: 0, errmsg: ok, ticket: kgt8ON7y…, expires_in: 300 }
    DropInWeComToken:
      type: object
      required: [errcode, errmsg, access_token, expires_in]
      properties:
        errcode: { const: 0 }
        errmsg: { const: ok }
        access_token: { type: string }
        expires_in: { $ref: "#/components/schemas/Seconds" }
      examples:
        - { errcode: 0, errmsg: ok, access_token: 89_fGk3…, expires_in: 6734 }
    DropInFailure:
      type: object
      required: [errcode, errmsg]
      properties:
        errcode:
          type: integer
          not: { const: 0 }
          description: 40125 wrong secret, 40013 unknown appid, 40002 wrong `grant_type`.
        errmsg: { type: string }
      examples:
        - { errcode: 40013, errmsg: invalid appid }
    ReasonNotReady:
      type: string
      enum: [draining, stuck, starting, appsNotAskedYet, noValidToken, outOfStep]
      description: |
        `draining`: it is shutting down. `stuck`: its loop has not turned for 10 s. `starting`: it has not read the store yet. `appsNotAskedYet`: some app has never been
        asked for. `noValidToken`: no app has a valid token. `outOfStep`: it is out of step with the cluster.
    Role:
      type: string
      enum: [follower, leader]
    Redis:
      type: string
      enum: [reachable, unreachable, refusing]
    RedisCode:
      type: string
      description: Why Redis refuses, in one word such as `OOM`; left out unless it does.
    Readiness:
      type: object
      required: [ready, reasons, degraded]
      properties:
        ready: { type: boolean }
        reasons:
          type: array
          items: { $ref: "#/components/schemas/ReasonNotReady" }
        degraded:
          type: array
          maxItems: 20
          description: Apps without a valid token. They take no node out.
          items: { type: string }
        errcode: { const: 503, description: Only where the node is not ready. }
        errmsg: { type: string, description: Only where the node is not ready. }
      examples:
        - { ready: true, reasons: [], degraded: [] }
    Health:
      type: object
      required: [node, ready, reasons, role, epoch, redis, stale, apps]
      properties:
        node: { type: string }
        ready: { type: boolean }
        reasons:
          type: array
          items: { $ref: "#/components/schemas/ReasonNotReady" }
        role: { $ref: "#/components/schemas/Role" }
        leader: { type: string, description: Left out while none is known. }
        epoch: { type: integer }
        lease_left_ms: { type: integer, minimum: 0, description: Left out while no leader is known. }
        redis: { $ref: "#/components/schemas/Redis" }
        redis_code: { $ref: "#/components/schemas/RedisCode" }
        sync_age_ms:
          type: integer
          description: Time since the node last confirmed what it knows. Left out before the first contact.
        stale: { type: boolean, description: Whether it cannot confirm that it is up to date. }
        apps:
          type: object
          required: [total, well, ill]
          properties:
            total: { type: integer }
            well: { type: integer }
            ill:
              type: array
              maxItems: 20
              items:
                type: object
                required: [appid, seconds_left, uncertain]
                properties:
                  appid: { type: string }
                  seconds_left: { type: integer, minimum: 0, description: 0 without a valid token. }
                  uncertain: { type: boolean }
                  errcode: { type: integer, description: WeChat's; left out if it gave none. }
      examples:
        - *healthExample
    Status:
      type: object
      description: Members that do not apply are left out.
      required: [summary, level, node, epoch, ready, reasons, redis, stale, nodes, apps, listing, counters]
      properties:
        summary: { type: string, description: "How the cluster is, in one sentence." }
        level:
          type: string
          enum: [well, attention, bad]
          description: How much the summary matters.
        node:
          type: object
          required: [name, incarnation, address, role, uptime_seconds]
          properties:
            name: { type: string }
            incarnation: { type: string, description: New at each start. }
            address: { type: string }
            role: { $ref: "#/components/schemas/Role" }
            lease_left_ms: { type: integer }
            uptime_seconds: { type: integer }
        leader: { type: string }
        epoch: { type: integer }
        ready: { type: boolean }
        reasons:
          type: array
          items: { $ref: "#/components/schemas/ReasonNotReady" }
        redis: { $ref: "#/components/schemas/Redis" }
        redis_code: { $ref: "#/components/schemas/RedisCode" }
        redis_reason: { type: string, description: Why Redis refuses and what to do about it; left out unless it does. }
        sync_age_ms: { type: integer }
        stale: { type: boolean }
        lease_left_ms:
          type: integer
          minimum: 0
          description: What is left of the leader's lease, as this node has last seen it.
        alarms:
          type: array
          maxItems: 20
          description: Current alarms. Only the leader has alarms about apps and missing nodes.
          items:
            type: object
            required: [kind, summary]
            properties:
              kind: { type: string }
              appid: { type: string }
              errcode: { type: integer }
              summary: { type: string }
        nodes:
          type: array
          description: Each living node.
          items: { $ref: "#/components/schemas/Member" }
        nodes_missing:
          type: array
          description: Nodes that vanished within the last day without shutting down.
          items:
            type: object
            required: [name, address, gone_seconds]
            properties:
              name: { type: string }
              address: { type: string }
              gone_seconds: { type: integer, minimum: 0 }
        apps:
          type: array
          items: { $ref: "#/components/schemas/App" }
        listing:
          type: object
          description: Which of all tokens and tickets `apps` names.
          required: [total, found, page, pages, limit]
          properties:
            total: { type: integer, minimum: 0 }
            found: { type: integer, minimum: 0, description: How many of them were searched for. }
            page: { type: integer, minimum: 1 }
            pages: { type: integer, minimum: 1 }
            limit: { type: integer, minimum: 1, description: How many a page has at most. }
        counters: { $ref: "#/components/schemas/Counters" }
    Member:
      type: object
      required: [name, incarnation, address, last_seen_ms, apps_differ, wechat, leader]
      properties:
        name: { type: string }
        incarnation: { type: string }
        address: { type: string }
        last_seen_ms: { type: integer, description: The time since its last heartbeat. }
        apps_differ: { type: boolean, description: Whether it keeps other apps than the node that answers. }
        wechat:
          type: string
          enum: [fit, unfit]
          description: Whether it reaches WeChat, by its own word.
        leader: { type: boolean }
        trouble: { type: string, description: What is wrong with it. }
      examples:
        - address: http://10.0.0.11:2130
          apps_differ: false
          last_seen_ms: 120
          incarnation: 4bf92f3577b34da6
          leader: true
          name: a
          wechat: fit
    App:
      type: object
      required: [appid, line, well, state, version, epoch, uncertain, rotations_today]
      properties:
        appid: { type: string }
        line: { type: string, enum: [stable, classic, wecom, ticket] }
        well: { type: boolean }
        state: { type: string, description: "`well` or what is wrong, for people." }
        version: { type: integer }
        epoch: { type: integer }
        fingerprint: { $ref: "#/components/schemas/Fingerprint" }
        seconds_left: { type: integer, minimum: 0 }
        life_seconds: { type: integer }
        age_seconds: { type: integer }
        uncertain: { type: boolean, description: Whether the token is dead or may have been replaced. }
        trouble:
          type: object
          description: Why the last attempt to fetch a token failed.
          required: [summary]
          properties:
            errcode: { type: integer }
            summary: { type: string }
        next_attempt_seconds: { type: integer, minimum: 0 }
        rotations_today: { type: integer, description: New tokens seen by this node; restarts every 24 hours. }
        external_rotations:
          type: object
          description: Tokens that ended although no node replaced them; left out if none did within a day.
          required: [count, age_seconds]
          properties:
            count: { type: integer, minimum: 1 }
            age_seconds: { type: integer, minimum: 0, description: Time since the last of them. }
    Reloaded:
      type: object
      required: [added, removed, changed, apps, clients, needs_restart]
      properties:
        added: { type: array, items: { type: string } }
        removed: { type: array, items: { type: string } }
        changed: { type: array, items: { type: string }, description: Apps of which something is different now. }
        apps: { type: integer }
        clients: { type: integer }
        needs_restart:
          type: array
          items: { type: string, enum: [cluster, node, wechat, alarms] }
          description: Sections that are different too and count when the node is started again.
    Fingerprint:
      type: string
      pattern: "^[0-9a-f]{16}$"
      description: The first 16 digits of an HMAC of the token under the cluster's secret.
      examples: [9f86d081884c7d65]
    Counters:
      type: object
      description: What the node has counted since it started.
      required:
        - start_time
        - timer_runs
        - refreshes_done
        - refreshes_failed
        - terms
        - unknown_calls
        - stale_publications
        - external_rotations
        - restorations
        - refreshes_asked
        - forwards
        - renewals_failed
      properties:
        start_time: { type: string, format: date-time }
        timer_runs: { type: integer }
        seconds_left: { type: integer, description: The least that any token has left. Left out while there is none. }
        refreshes_done: { type: integer }
        refreshes_failed: { type: integer }
        terms: { type: integer }
        unknown_calls: { type: integer }
        stale_publications: { type: integer }
        external_rotations: { type: integer }
        restorations: { type: integer }
        refreshes_asked: { type: integer }
        forwards: { type: integer }
        renewals_failed: { type: integer }
    History:
      type: object
      required: [terms, rotations]
      properties:
        terms:
          type: array
          description: Who led, newest first; at most 200 are kept.
          items: { $ref: "#/components/schemas/TermEntry" }
        rotations:
          type: array
          description: What became of tokens, newest first; at most 2000 are kept.
          items: { $ref: "#/components/schemas/RotationEntry" }
    TermEntry:
      type: object
      required: [at_ms, node, what, outcome, summary]
      properties:
        at_ms: { type: integer, description: Milliseconds since 1970 by the clock of Redis. }
        node: { type: string, description: The node that tells of it. }
        what: { type: string, enum: [takeover, step-down, order] }
        outcome: { type: string, enum: [done] }
        summary: { type: string, description: "For people: the sentence of the log, or who asked for what." }
        reason: { type: string, description: Why it came to that, for people. }
        client: { type: string, description: Who gave the order. }
        epoch: { type: integer, description: The term that began or ended. }
    RotationEntry:
      type: object
      required: [at_ms, node, what, outcome, summary, appid]
      properties:
        at_ms: { type: integer, description: Milliseconds since 1970 by the clock of Redis. }
        node: { type: string, description: The node that tells of it. }
        what: { type: string, enum: [rotation, repair, order] }
        outcome: { type: string, enum: [begun, done, failed], description: "`begun`: a token was found dead." }
        summary: { type: string, description: "For people: the sentence of the log, or who asked for what." }
        reason: { type: string, description: Why the token was to be replaced, for people. }
        client: { type: string, description: Who gave the order. }
        appid: { type: string, description: "The app, or `APPID#TYPE` of a ticket." }
        fingerprint: { type: string, description: That of the new token. }
        errcode: { type: integer, description: WeChat's. }
        took_ms: { type: integer, description: From the decision to its end. }
    HandedOver:
      type: object
      required: [leader, epoch, gap_ms, took_ms]
      properties:
        leader: { type: string, description: The new leader. }
        epoch: { type: integer }
        gap_ms: { type: integer, description: How long nobody led. }
        took_ms: { type: integer, description: From the question to the answer. }
      examples:
        - { epoch: 1795778148, gap_ms: 9, leader: b, took_ms: 212 }
    NotHandedOver:
      type: object
      required: [errcode, errmsg]
      properties:
        errcode: { type: integer }
        errmsg: { type: string }
        leader: { type: string, description: "Who leads, as far as known." }
        address: { type: string, description: That node's address. }
        epoch: { type: integer }
      examples:
        - { errcode: 409, errmsg: no other node could take over }
    Rotated:
      type: object
      required: [appid, fingerprint, expires_in, refreshed]
      properties:
        appid: { type: string }
        access_token: { type: string, description: Only for a key that also has the scope `read`. }
        fingerprint: { $ref: "#/components/schemas/Fingerprint" }
        expires_in: { $ref: "#/components/schemas/Seconds" }
        refreshed: { type: boolean }
      examples:
        - { appid: wx0123456789abcdef, fingerprint: 9f86d081884c7d65, expires_in: 7199, refreshed: true }
