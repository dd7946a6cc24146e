openapi: 3.1.0
info:
  title: wxkeeper
  version: "1"
  description: |
    Manages WeChat access tokens and tickets. Any node can serve any request, and returns its name in `X-Wxkeeper-Node`.
    Send `Accept-Language: zh` for messages in Chinese. On paths that need a key, an unknown parameter is an error.

    A client with a list of `apps` sees and operates only those, and gets 403 for what affects the whole cluster.
    A monitor, which has `can: [observe]` and `apps: []`, sees everything. For an existing client that sees only its
    own apps, an empty list means `none` instead.

    Clients with the `call` permission can also call WeChat's other APIs here, as described in WeChat's documentation.
    They send a pass or their key as `access_token`, or the key as a `Bearer` token. Basic authentication from
    browsers and operators is rejected.

    `/sns/userinfo`, `/sns/auth` and `/sns/oauth2/refresh_token` require no key, but the request must come from the
    address of a client with the `login` permission. The same applies to `/cgi-bin/webhook/*` and the `call`
    permission. Requests from other addresses are redirected to WeChat with a 307.
servers: [{ url: / }]
security: [{ bearer: [] }, { basic: [] }]
tags:
  - name: credentials
    description: For business servers. Requires the `read` permission, or `refresh` to report a token.
  - name: drop-in
    description: |
      WeChat-compatible paths for unmodified SDKs. Use a client key as the secret. As in WeChat's API, errors are
      returned with HTTP 200, and the GET paths also accept POST. A client with the `call` permission receives a pass
      instead of the token.
  - name: login
    description: |
      WeChat's paths for user login. Use the key of a client with the `login` permission as the secret. The node
      substitutes the AppSecret and never retries the call. Errors are returned with HTTP 200, unless the code may have
      been used.
  - { name: callbacks, description: For WeChat's servers. Authenticated by signature instead of a key. }
  - { name: events, description: For pull subscribers. Requires the `listen` permission. }
  - { name: health, description: For load balancers and supervisors. Requires no key and exposes no app names. }
  - { name: observation, description: Requires the `observe` permission. }
  - { name: operation, description: Requires the `operate` permission. }
  - { name: session, description: Console login and logout. }
  - name: administration
    description: |
      Requires the `admin` permission. Any node accepts a change, and responds once it is stored and every live node
      has applied it. Members that have not applied it after three seconds are listed in `pending`. A change needs
      Redis, unless it revokes a client, rotates to a generated key with a `grace` of `0s`, or only removes subscribers.

      A `PUT` is a JSON merge patch, so `null` resets a setting. `If-Match` takes a version or `*`. Use
      `If-None-Match: *` to create only.

paths:
  /token:
    get:
      operationId: getToken
      summary: Get an app's current access token
      tags: [credentials]
      parameters: [$ref: "#/components/parameters/appid"]
      responses:
        "200": { $ref: "#/components/responses/Token" }
        default: { $ref: "#/components/responses/Failure" }
  /token/refresh:
    post:
      operationId: refreshToken
      summary: Report a token that WeChat rejected and get a valid one
      description: Reports of the same token share one request to WeChat. Allow 20 seconds for the response.
      tags: [credentials]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [access_token]
              additionalProperties: false
              properties:
                appid: { $ref: "#/components/schemas/AppID" }
                access_token: { type: string, minLength: 1, maxLength: 8192, description: The rejected token. }
      responses:
        "200": { $ref: "#/components/responses/Token" }
        default: { $ref: "#/components/responses/Failure" }
  /ticket:
    get:
      operationId: getTicket
      summary: Get one of the tickets listed in the app's configuration
      tags: [credentials]
      parameters: [$ref: "#/components/parameters/appid", $ref: "#/components/parameters/type"]
      responses:
        "200":
          description: The current ticket.
          content:
            application/json:
              schema:
                type: object
                required: [appid, ticket, expires_in]
                properties:
                  appid: { type: string }
                  ticket: { type: string }
                  expires_in: { type: integer }
                  stale: { type: boolean }
        default: { $ref: "#/components/responses/Failure" }
  /jssdk/config:
    get:
      operationId: signPage
      summary: Sign a page for wx.config or wx.agentConfig
      tags: [credentials]
      parameters:
        - $ref: "#/components/parameters/appid"
        - name: url
          in: query
          required: true
          description: The page's http or https URL, percent-encoded. The fragment is not signed.
          schema: { type: string, maxLength: 2048, examples: ["https://shop.example.com/item?id=1"] }
        - { name: type, in: query, schema: { type: string, enum: [jsapi, agent_config], default: jsapi } }
      responses:
        "200":
          description: The arguments for the JS-SDK.
          content:
            application/json:
              schema:
                type: object
                required: [appId, timestamp, nonceStr, signature]
                properties:
                  appId: { type: string, description: The corpid for WeCom. }
                  timestamp: { type: integer }
                  nonceStr: { type: string }
                  signature: { type: string }
        default: { $ref: "#/components/responses/Failure" }
  /card/signature:
    get:
      operationId: signCard
      summary: Sign a card for wx.addCard
      tags: [credentials]
      parameters:
        - $ref: "#/components/parameters/appid"
        - { name: card_id, in: query, schema: { type: string } }
        - { name: code, in: query, schema: { type: string } }
        - { name: openid, in: query, schema: { type: string } }
      responses:
        "200":
          description: The fields of cardExt.
          content:
            application/json:
              schema:
                type: object
                required: [timestamp, nonce_str, signature]
                properties: { timestamp: { type: integer }, nonce_str: { type: string }, signature: { type: string } }
        default: { $ref: "#/components/responses/Failure" }

  /cgi-bin/token:
    get:
      operationId: dropInToken
      summary: Get the current token, without replacing it
      tags: [drop-in]
      security: []
      parameters:
        - { name: grant_type, in: query, required: true, schema: { type: string, enum: [client_credential] } }
        - { name: appid, in: query, required: true, schema: { $ref: "#/components/schemas/AppID" } }
        - { name: secret, in: query, required: true, schema: { type: string } }
      responses: { "200": { $ref: "#/components/responses/WeChat" } }
  /cgi-bin/stable_token:
    post:
      operationId: dropInStableToken
      summary: Get the current token
      tags: [drop-in]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [grant_type, appid, secret]
              properties:
                grant_type: { type: string, enum: [client_credential] }
                appid: { $ref: "#/components/schemas/AppID" }
                secret: { type: string }
                force_refresh: { type: boolean, description: Reports the current token as rejected. }
      responses: { "200": { $ref: "#/components/responses/WeChat" } }
  /cgi-bin/gettoken:
    get:
      operationId: dropInWeComToken
      summary: Get the token of the only WeCom app that the key can access
      tags: [drop-in]
      security: []
      parameters:
        - { name: corpid, in: query, required: true, schema: { type: string } }
        - { name: corpsecret, in: query, required: true, schema: { type: string } }
      responses: { "200": { $ref: "#/components/responses/WeChat" } }
  /cgi-bin/ticket/getticket:
    get:
      operationId: dropInTicket
      summary: Get a ticket for an Official Account
      tags: [drop-in]
      security: []
      parameters:
        - $ref: "#/components/parameters/access_token"
        - name: type
          in: query
          required: true
          description: 1 means jsapi.
          schema: { type: string, enum: [jsapi, wx_card, agent_config, "1", "2"] }
      responses: { "200": { $ref: "#/components/responses/WeChat" } }
  /cgi-bin/ticket/get:
    get:
      operationId: dropInAgentTicket
      summary: Get a ticket for a WeCom app
      tags: [drop-in]
      security: []
      parameters: [$ref: "#/components/parameters/access_token", $ref: "#/components/parameters/type"]
      responses: { "200": { $ref: "#/components/responses/WeChat" } }
  /cgi-bin/get_jsapi_ticket:
    get:
      operationId: dropInCorporationTicket
      summary: Get the jsapi ticket of a WeCom corporation
      tags: [drop-in]
      security: []
      parameters: [$ref: "#/components/parameters/access_token"]
      responses: { "200": { $ref: "#/components/responses/WeChat" } }

  /sns/jscode2session:
    get:
      operationId: loginSession
      summary: Exchange a Mini Program login code for a session
      tags: [login]
      security: []
      parameters:
        - { name: appid, in: query, required: true, schema: { $ref: "#/components/schemas/AppID" } }
        - { name: secret, in: query, required: true, schema: { type: string } }
        - { name: js_code, in: query, required: true, schema: { type: string } }
        - { name: grant_type, in: query, required: true, schema: { type: string, enum: [authorization_code] } }
      responses:
        "200": { $ref: "#/components/responses/Login" }
        default: { $ref: "#/components/responses/Failure" }
  /sns/oauth2/access_token:
    get:
      operationId: loginUserToken
      summary: Exchange a web or mobile authorization code for the user's token
      tags: [login]
      security: []
      parameters:
        - { name: appid, in: query, required: true, schema: { $ref: "#/components/schemas/AppID" } }
        - { name: secret, in: query, required: true, schema: { type: string } }
        - { name: code, in: query, required: true, schema: { type: string } }
        - { name: grant_type, in: query, required: true, schema: { type: string, enum: [authorization_code] } }
      responses:
        "200": { $ref: "#/components/responses/Login" }
        default: { $ref: "#/components/responses/Failure" }

  /callback/{name}:
    parameters:
      - { name: name, in: path, required: true, description: The appid., schema: { type: string } }
    get:
      operationId: checkCallbackURL
      summary: Verify the callback URL, using the query parameters that WeChat and WeCom document
      tags: [callbacks]
      security: []
      responses:
        "200": { description: The echo string., content: { text/plain: { schema: { type: string } } } }
        default: { $ref: "#/components/responses/Failure" }
    post:
      operationId: receivePush
      summary: Receive a push from WeChat or WeCom, and store it before responding
      description: Returns 403 if verification fails, or 503 after six seconds if storing or replying fails.
      tags: [callbacks]
      security: []
      responses:
        "200":
          description: The string `success`, or a subscriber's reply encrypted for WeChat.
          content: { text/plain: { schema: { type: string } }, text/xml: {}, application/json: {} }
        default: { $ref: "#/components/responses/Failure" }
  /events:
    get:
      operationId: fetchEvents
      summary: Pull up to 100 of this client's undelivered events
      description: Unacknowledged events are redelivered after 60 seconds. Returns 503 while Redis is unavailable.
      tags: [events]
      parameters:
        - $ref: "#/components/parameters/appid"
        - name: wait
          in: query
          description: How many seconds to wait for the first event.
          schema: { type: integer, minimum: 0, maximum: 50, default: 0 }
        - name: push
          in: query
          description: |
            Also return each event as a WeChat push request, signed with the subscriber's keys. Returns 403 unless
            those keys differ from the account's.
          schema: { type: boolean, default: false }
      responses:
        "200":
          description: New events in order, followed by redelivered events.
          content:
            application/json:
              schema:
                type: object
                required: [events]
                properties:
                  events: { type: array, items: { $ref: "#/components/schemas/FetchedEvent" } }
        default: { $ref: "#/components/responses/Failure" }
  /events/ack:
    post:
      operationId: acknowledgeEvents
      summary: Acknowledge events, ignoring ids that are not in the backlog
      tags: [events]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ids]
              properties:
                appid: { $ref: "#/components/schemas/AppID" }
                ids: { type: array, maxItems: 400, items: { type: string } }
      responses:
        "200":
          description: The events will not be redelivered.
          content: { application/json: { schema: { type: object, properties: { errcode: { const: 0 } } } } }
        default: { $ref: "#/components/responses/Failure" }
  /inbox:
    get:
      operationId: getInbox
      summary: Get each subscriber's backlog and last error, and the last 100 events without their content
      tags: [observation]
      responses:
        "200":
          description: The data is at most one second old, unless `error` is set.
          content:
            application/json:
              schema:
                type: object
                required: [bytes, max_bytes, spooled, subscribers, subscriber_count, recent]
                properties:
                  bytes: { type: integer, description: Disk space used by events and receipts on this node. }
                  max_bytes: { type: integer }
                  queue_bytes: { type: integer, description: Space used by events and receipts in Redis. }
                  max_queue_bytes: { type: integer }
                  spooled: { type: integer, description: The number of events in the cluster that are only on disk. }
                  error: { type: string, description: Why the figures are incomplete. }
                  subscriber_count: { type: integer }
                  subscribers:
                    type: array
                    description: The 1,000 subscribers with the largest backlogs.
                    items: { $ref: "#/components/schemas/Backlog" }
                  recent: { type: array, items: { $ref: "#/components/schemas/CallbackEvent" } }
        default: { $ref: "#/components/responses/Failure" }
  /operate/events/retry:
    post:
      operationId: retryEvents
      summary: Retry a subscriber's backlog immediately
      tags: [operation]
      requestBody: { $ref: "#/components/requestBodies/Subscriber" }
      responses:
        "200":
          description: The approximate number of events to be retried.
          content: { application/json: { schema: { type: object, properties: { due: { type: integer } } } } }
        default: { $ref: "#/components/responses/Failure" }
  /operate/events/discard:
    post:
      operationId: discardEvents
      summary: Discard a subscriber's backlog
      tags: [operation]
      requestBody: { $ref: "#/components/requestBodies/Subscriber" }
      responses:
        "200":
          description: The events were deleted from Redis and from the running nodes.
          content:
            application/json:
              schema:
                type: object
                required: [discarded, pending]
                properties:
                  discarded: { type: integer }
                  pending:
                    type: array
                    description: The nodes that did not confirm. They deliver their events when they rejoin.
                    items: { type: string }
        default: { $ref: "#/components/responses/Failure" }
  /admin/push:
    post:
      operationId: pushTestMessage
      summary: Send a text message from the user `wxkeeper-test` to an app's subscribers
      description: "A subscriber with a URL gets one attempt, of up to 60 seconds. 409: the app has no subscribers."
      tags: [operation]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [text]
              properties:
                appid: { $ref: "#/components/schemas/AppID" }
                text: { type: string, minLength: 1, description: Up to 2048 bytes. }
                format: { type: string, enum: [xml, json], default: xml }
      responses:
        "200":
          description: The result for each subscriber, even if some failed.
          content:
            application/json:
              schema:
                type: object
                required: [node, subscribers]
                properties:
                  node: { type: string, description: The node that sent it. }
                  subscribers:
                    type: array
                    items:
                      type: object
                      required: [id, result]
                      properties:
                        id: { type: string }
                        result: { type: string, enum: [delivered, queued, filtered, failed] }
                        reply: { type: string }
                        error: { type: string }
        default: { $ref: "#/components/responses/Failure" }

  /livez:
    get:
      operationId: isAlive
      summary: Check that the node's loop has run in the last 10 seconds
      tags: [health]
      security: []
      responses: { "200": { description: The node is live. }, "503": { description: The node is stuck. Restart it. } }
  /readyz:
    get:
      operationId: isReady
      summary: Check whether the node is ready for traffic
      tags: [health]
      security: []
      parameters:
        - { name: strict, in: query, schema: { type: string }, description: Also fail on any fault. Needs no value. }
      responses: { "200": { $ref: "#/components/responses/Health" }, "503": { $ref: "#/components/responses/Health" } }
  /health:
    get:
      operationId: getHealth
      summary: Check readiness (same as /readyz)
      tags: [health]
      security: []
      parameters:
        - { name: strict, in: query, schema: { type: string }, description: Also fail on any fault. Needs no value. }
      responses: { "200": { $ref: "#/components/responses/Health" }, "503": { $ref: "#/components/responses/Health" } }
  /leader:
    get:
      operationId: isLeader
      summary: Check whether the node is the leader
      tags: [health]
      security: []
      responses: { "200": { description: The node is the leader. }, "503": { description: The node is a follower. } }
  /openapi.yaml:
    get:
      operationId: getOpenAPI
      summary: Get this document
      security: []
      responses: { "200": { description: OpenAPI 3.1., content: { application/yaml: {} } } }

  /:
    get:
      operationId: getConsole
      summary: Open the console
      tags: [observation]
      responses:
        "200": { description: The console in Chinese and English., content: { text/html: {} } }
        default: { $ref: "#/components/responses/Failure" }
  /console/{version}/{folder}/{name}:
    get:
      operationId: getConsoleModule
      summary: One of the console's JavaScript modules
      security: []
      parameters:
        - { name: version, in: path, required: true, schema: { type: string, pattern: "^[0-9a-f]{16}$" } }
        - { name: folder, in: path, required: true, schema: { type: string, enum: [Parts, Shell, Views] } }
        - { name: name, in: path, required: true, schema: { type: string, pattern: "^[A-Za-z]+[.]js$" } }
      responses:
        "200": { description: It can be cached indefinitely., content: { text/javascript: {} } }
        default: { $ref: "#/components/responses/Failure" }
  /status:
    get:
      operationId: getStatus
      summary: Get this node's view of the cluster
      tags: [observation]
      parameters:
        - { name: search, in: query, description: "Part of a name or appid, or an errcode.", schema: { type: string } }
        - { name: sort, in: query, schema: { type: string, enum: [state, appid, expiry, rotations], default: state } }
        - { name: page, in: query, schema: { type: integer, minimum: 1, maximum: 1000000, default: 1 } }
        - { name: limit, in: query, schema: { type: integer, minimum: 1, maximum: 1000, default: 1000 } }
      responses:
        "200":
          description: The cluster status, which never includes tokens or secrets.
          content: { application/json: { schema: { $ref: "#/components/schemas/Status" } } }
        default: { $ref: "#/components/responses/Failure" }
  /history:
    get:
      operationId: getHistory
      summary: List leader changes, token rotations, and who changed what
      description: >-
        Keeps the last 10,000 changes, 2,000 operator requests and 2,000 logins, even if Redis loses its data. The `rid`
        of a failed fetch is left out, because it can reveal the AppSecret. See the node's log.
      tags: [observation]
      parameters:
        - { name: appid, in: query, description: Only this app's rotations and changes., schema: { type: string } }
        - { name: client, in: query, description: "What it did, and the changes to it.", schema: { type: string } }
        - { name: since, in: query, schema: { type: string, format: date-time } }
        - { name: limit, in: query, schema: { type: integer, minimum: 1, maximum: 10000, default: 50 } }
      responses:
        "200":
          description: The history, newest first. Every node returns the same entries.
          content:
            application/json:
              schema:
                type: object
                required: [terms, rotations, changes, logins]
                properties:
                  terms: { type: array, items: { $ref: "#/components/schemas/Event" } }
                  rotations: { type: array, items: { $ref: "#/components/schemas/Event" } }
                  changes: { type: array, items: { $ref: "#/components/schemas/Event" } }
                  logins: { type: array, items: { $ref: "#/components/schemas/Event" } }
                  error: { type: string, description: "Set if the store is unavailable, and only the audit trail is listed." }
        default: { $ref: "#/components/responses/Failure" }
  /calls:
    get:
      operationId: getCalls
      summary: List recent gateway calls and logins across the cluster
      description: Covers the last 10,000 successful and 10,000 failed calls. Returns 503 if the store is unavailable.
      tags: [observation]
      parameters:
        - name: search
          in: query
          description: An exact errcode, or part of a rid, path, client, address, appid, node or error.
          schema: { type: string }
        - { name: client, in: query, schema: { type: string } }
        - { name: appid, in: query, schema: { type: string } }
        - { name: errcode, in: query, schema: { type: integer, format: int32 } }
        - { name: failed, in: query, description: Only calls that failed., schema: { type: boolean, default: false } }
        - { name: limit, in: query, schema: { type: integer, minimum: 1, maximum: 10000, default: 100 } }
      responses:
        "200":
          description: Newest first. A call has failed if `errcode` is not 0, `status` is 400 or more, or `error` is set.
          content:
            application/json:
              schema:
                type: object
                required: [calls, explanations]
                properties:
                  calls:
                    type: array
                    items:
                      type: object
                      required: [at, node, client, appid, path, status, errcode, ms]
                      properties:
                        at: { type: string, format: date-time }
                        node: { type: string }
                        client: { type: string, description: Empty for a call that needs no key. }
                        address: { type: string, description: Where the call came from. }
                        appid: { type: string, description: Empty if the call has no app. }
                        path: { type: string, description: A segment that is not a word is shown as `*`. }
                        status: { type: integer, description: The HTTP status returned to the caller. }
                        errcode: { type: integer }
                        rid: { type: string, description: WeChat's rid or WeCom's hint. }
                        ms: { type: integer, description: The time to the first byte of the response. }
                        error: { type: string, description: A code if wxkeeper rejected the call or got no response. }
                  explanations:
                    type: object
                    description: An explanation and advice for each failure, keyed by `error` if set, or by `errcode`.
                    additionalProperties: { type: string }
        default: { $ref: "#/components/responses/Failure" }
  /usage:
    get:
      operationId: getUsage
      summary: Get one day's calls and reads across the cluster, by client, app and path
      description: Covers today and the previous 30 days. Returns 503 if the store is unavailable.
      tags: [observation]
      parameters:
        - name: day
          in: query
          description: The date in Beijing time. Defaults to today.
          schema: { type: string, format: date }
        - { name: client, in: query, schema: { type: string } }
        - { name: appid, in: query, schema: { type: string } }
        - { name: limit, in: query, schema: { type: integer, minimum: 1, maximum: 10000, default: 10000 } }
      responses:
        "200":
          description: Most calls first. Filters and `limit` apply only to `usage`. A confined client gets no `hours`.
          content:
            application/json:
              schema:
                type: object
                required: [day, usage, hours, clients]
                properties:
                  day: { type: string, format: date }
                  incomplete:
                    type: boolean
                    description: Whether requests may be missing, because they were not recorded or have been deleted.
                  usage:
                    type: array
                    items:
                      allOf: [$ref: "#/components/schemas/Counts"]
                      required: [client, appid, path]
                      properties: { client: { type: string }, appid: { type: string }, path: { type: string } }
                  hours:
                    type: array
                    minItems: 24
                    maxItems: 24
                    items:
                      allOf: [$ref: "#/components/schemas/Counts"]
                      required: [hour, reads]
                      properties:
                        hour: { type: integer, minimum: 0, maximum: 23 }
                        reads: { type: integer, format: int64, description: How many of `calls` were reads. }
                  clients:
                    type: array
                    items:
                      allOf: [$ref: "#/components/schemas/Counts"]
                      required: [client]
                      properties: { client: { type: string } }
        default: { $ref: "#/components/responses/Failure" }
  /metrics:
    get:
      operationId: getMetrics
      summary: Get Prometheus metrics, with series for up to 100 unhealthy apps or for all apps
      tags: [observation]
      parameters: [{ name: apps, in: query, schema: { type: string, enum: [unhealthy, all], default: unhealthy } }]
      responses:
        "200": { description: The Prometheus text format., content: { text/plain: {} } }
        default: { $ref: "#/components/responses/Failure" }

  /operate/step-down:
    post:
      operationId: stepDown
      summary: Transfer leadership to another node
      description: |
        Any node forwards this request to the leader.
        409: no other node can take over, or one just did. 502: the leader did not respond, and may have stepped
        down. 503: there is no leader. 504: no node has taken over yet.
      tags: [operation]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                to:
                  type: string
                  description: The node that must take over. If it leads already, nothing changes.
      responses:
        "200":
          description: Another node is now the leader.
          content:
            application/json:
              schema:
                type: object
                required: [leader, epoch, gap_ms, took_ms]
                properties:
                  leader: { type: string }
                  epoch: { type: integer, format: int64 }
                  gap_ms: { type: integer, description: How long the cluster had no leader. }
                  took_ms: { type: integer }
        default: { $ref: "#/components/responses/Failure" }
  /operate/test-fetches:
    post:
      operationId: testFetches
      summary: Have the leader fetch its tokens without replacing any
      description: "Any node forwards this request. 409: the named node is not the leader."
      tags: [operation]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [node]
              properties: { node: { type: string } }
      responses:
        "200":
          description: The test has run. It passed if `failures` is empty.
          content:
            application/json:
              schema:
                type: object
                required: [node, apps, tested, failures]
                properties:
                  node: { type: string }
                  apps: { type: integer, description: The number of apps with a token. }
                  tested: { type: integer, description: "At most 150, chosen at random." }
                  failures:
                    type: array
                    items:
                      type: object
                      required: [appid, cause]
                      properties:
                        appid: { type: string }
                        errcode: { type: integer }
                        cause: { type: string }
        default: { $ref: "#/components/responses/Failure" }
  /operate/remove-node:
    post:
      operationId: removeNode
      summary: Remove a stopped or lost node from the members
      tags: [operation]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [node]
              additionalProperties: false
              properties:
                node: { type: string }
                force: { type: boolean, description: Remove it even if it has the only copy of some events. }
      responses:
        "200":
          description: The node is no longer a member, unless it starts again.
          content:
            application/json:
              schema:
                type: object
                required: [node, unqueued_events]
                properties:
                  node: { type: string }
                  unqueued_events: { type: integer }
        default: { $ref: "#/components/responses/Failure" }
  /operate/alarm-test:
    post:
      operationId: testAlarm
      summary: Post a test message to this node's webhook
      description: >-
        Each team's chat gets one too. 409: no webhook is set. 502: a message was not delivered, which raises
        `webhook-failing` or `team-webhook-failing`.
      tags: [operation]
      responses:
        "200":
          description: The webhook accepted the message.
          content:
            application/json:
              schema:
                type: object
                required: [node, response]
                properties:
                  node: { type: string, description: The node that sent it. }
                  response: { type: string, examples: ["HTTP 200, errcode 0"] }
        default: { $ref: "#/components/responses/Failure" }
  /operate/refresh:
    post:
      operationId: forceRefresh
      summary: Fetch a new token now, even if the current one is valid
      tags: [operation]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                appid: { $ref: "#/components/schemas/AppID" }
                ticket:
                  type: string
                  enum: [jsapi, wx_card, agent_config, sdk]
                  description: Fetch this ticket again instead, and leave the token alone.
      responses:
        "200":
          description: WeChat issued a token or a ticket.
          content:
            application/json:
              schema:
                type: object
                required: [appid, fingerprint, expires_in, refreshed]
                properties:
                  appid: { type: string }
                  name: { type: string }
                  access_token: { type: string, description: Present only for a token and a client with `read`. }
                  fingerprint: { type: string }
                  expires_in: { type: integer }
                  refreshed:
                    type: boolean
                    description: False if WeChat returned the same token, as WeCom does until it expires.
        default: { $ref: "#/components/responses/Failure" }

  /login:
    post:
      operationId: logIn
      summary: Exchange a key with the `observe` permission for a console session cookie
      description: |
        The cookie is valid on every node for 12 hours, unless the session logs out or its key expires or is revoked.
        It cannot be used to read tokens or call WeChat. It is accepted only with the response's `proof` in an
        `X-Wxkeeper-Session` header. Adding or editing an admin, or rotating its key, requires a key in `Authorization`
        instead.
      tags: [session]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [key], additionalProperties: false, properties: { key: { type: string } } }
      responses:
        "200":
          description: The cookie is in `Set-Cookie`.
          content:
            application/json:
              schema: { type: object, properties: { client: { type: string }, proof: { type: string } } }
        default: { $ref: "#/components/responses/Failure" }
  /logout:
    post:
      operationId: logOut
      summary: End a console session on every node, and clear its cookie
      description: |
        Send the cookie, and its `proof` in an `X-Wxkeeper-Session` header. Without both, this only clears the cookie.
        It needs no Redis. Other sessions of the same key continue, unless the client has logged out 100 times within
        a session's lifetime.
      tags: [session]
      security: []
      responses:
        "200":
          description: The cookie was cleared.
          content:
            application/json:
              schema:
                type: object
                required: [ended, pending]
                properties:
                  ended: { type: boolean, description: False if the request had no valid session to end. }
                  pending: { $ref: "#/components/schemas/Pending" }
        default: { $ref: "#/components/responses/Failure" }

  /admin/clients:
    get:
      operationId: listClients
      summary: List the clients, with the time and address of each key's last use
      tags: [observation]
      responses:
        "200":
          description: All clients, sorted by name.
          content:
            application/json:
              schema:
                type: object
                required: [clients]
                properties: { clients: { type: array, items: { $ref: "#/components/schemas/Client" } } }
        default: { $ref: "#/components/responses/Failure" }
  /admin/clients/{name}:
    parameters: [{ name: name, in: path, required: true, schema: { type: string, pattern: "^[A-Za-z0-9._-]{1,64}$" } }]
    get:
      operationId: getClient
      summary: Get a client, with its version in `ETag`
      tags: [observation]
      responses:
        "200":
          description: The client.
          content: { application/json: { schema: { $ref: "#/components/schemas/Client" } } }
        default: { $ref: "#/components/responses/Failure" }
    put:
      operationId: putClient
      summary: Add a client, or update the settings given in the body
      description: |
        A request that changes nothing makes no version and no history. If it has the hash of the client's key, it
        succeeds even with `If-None-Match: *`.
      tags: [administration]
      parameters: [$ref: "#/components/parameters/force"]
      requestBody:
        content:
          application/json:
            schema:
              allOf: [$ref: "#/components/schemas/ClientSettings"]
              properties:
                key:
                  type: [object, "null"]
                  description: |
                    A key of your own for a new client, instead of a generated one. It must never have belonged to a
                    client. For an existing client, it must be the current key.
                  required: [sha256]
                  additionalProperties: false
                  properties: { sha256: { type: string, pattern: "^[0-9A-Fa-f]{64}$" } }
      responses:
        "200":
          description: The client. A generated `key` is returned only in this response.
          content: { application/json: { schema: { $ref: "#/components/schemas/Client" } } }
        default: { $ref: "#/components/responses/ChangeError" }
    delete:
      operationId: revokeClient
      summary: Permanently revoke a client's keys and passes, even if it is defined in the configuration file
      tags: [administration]
      parameters: [$ref: "#/components/parameters/force"]
      responses:
        "200":
          description: The keys were revoked. The clients and subscribers that this client created keep working.
          content: { application/json: { schema: { $ref: "#/components/schemas/Revocation" } } }
        default: { $ref: "#/components/responses/ChangeError" }
  /admin/clients/{name}/rotate:
    parameters: [{ name: name, in: path, required: true, schema: { type: string, pattern: "^[A-Za-z0-9._-]{1,64}$" } }]
    post:
      operationId: rotateKey
      summary: Rotate a client's key
      tags: [administration]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                grace:
                  type: string
                  default: 24h
                  description: How long the old keys and their passes remain valid, from 0s to 720h.
                key:
                  type: [object, "null"]
                  description: |
                    A key of your own, instead of a generated one. It must never have belonged to a client, and the
                    request needs Redis. Repeating the request changes nothing.
                  required: [sha256]
                  additionalProperties: false
                  properties: { sha256: { type: string, pattern: "^[0-9A-Fa-f]{64}$" } }
      responses:
        "200":
          description: The client. A generated `key` is returned only in this response.
          content: { application/json: { schema: { $ref: "#/components/schemas/Client" } } }
        default: { $ref: "#/components/responses/ChangeError" }
  /admin/clients/{name}/suspend:
    parameters: [{ name: name, in: path, required: true, schema: { type: string, pattern: "^[A-Za-z0-9._-]{1,64}$" } }]
    post:
      operationId: suspendClient
      summary: Reject a client's keys, passes and console sessions until it is resumed
      description: It also works for a client in the configuration file, and needs no Redis.
      tags: [administration]
      parameters: [$ref: "#/components/parameters/force"]
      responses:
        "200":
          description: The client.
          content: { application/json: { schema: { $ref: "#/components/schemas/Client" } } }
        default: { $ref: "#/components/responses/ChangeError" }
  /admin/clients/{name}/resume:
    parameters: [{ name: name, in: path, required: true, schema: { type: string, pattern: "^[A-Za-z0-9._-]{1,64}$" } }]
    post:
      operationId: resumeClient
      summary: Let a suspended client work again
      tags: [administration]
      responses:
        "200":
          description: The client.
          content: { application/json: { schema: { $ref: "#/components/schemas/Client" } } }
        default: { $ref: "#/components/responses/ChangeError" }
  /admin/apps/{name}/callback/grace:
    parameters: [{ name: name, in: path, required: true, schema: { type: string, pattern: "^[A-Za-z0-9_-]{1,64}$" } }]
    post:
      operationId: setCallbackGrace
      summary: Set how much longer an app's previous callback keys work
      description: It also works for an app in the configuration file. `0s` is final, and needs no Redis.
      tags: [administration]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                grace: { type: string, default: 24h, description: From 0s to 720h. }
      responses:
        "200":
          description: The app.
          content: { application/json: { schema: { $ref: "#/components/schemas/App" } } }
        default: { $ref: "#/components/responses/ChangeError" }
  /admin/apps:
    get:
      operationId: listApps
      summary: List the apps and their settings, without secrets
      tags: [observation]
      responses:
        "200":
          description: All apps, sorted by name.
          content:
            application/json:
              schema:
                type: object
                required: [apps]
                properties: { apps: { type: array, items: { $ref: "#/components/schemas/App" } } }
        default: { $ref: "#/components/responses/Failure" }
  /admin/apps/{name}:
    parameters: [{ name: name, in: path, required: true, schema: { type: string, pattern: "^[A-Za-z0-9_-]{1,64}$" } }]
    get:
      operationId: getApp
      summary: Get an app, with its version in `ETag`
      tags: [observation]
      responses:
        "200":
          description: The app.
          content: { application/json: { schema: { $ref: "#/components/schemas/App" } } }
        default: { $ref: "#/components/responses/Failure" }
    put:
      operationId: putApp
      summary: Add an app, or update the settings given in the body
      description: |
        A secret in the request is first verified with WeChat, using a call that does not replace the token. If
        the secret is unchanged, the request succeeds even when it cannot be verified.

        A new WeCom app, or a new `corpid`, gets 409 while clients or chats list the name, or events wait for it.
      tags: [administration]
      parameters:
        - $ref: "#/components/parameters/force"
        - name: same_app
          in: query
          description: Keep those clients, events and chats, because it is the same app as before.
          schema: { type: boolean, default: false }
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/AppSettings" } } }
      responses:
        "200":
          description: The app. Its first token may take a few more seconds.
          content: { application/json: { schema: { $ref: "#/components/schemas/App" } } }
        default: { $ref: "#/components/responses/ChangeError" }
    delete:
      operationId: removeApp
      summary: Remove an app and stop refreshing its token
      description: |
        This also takes the app out of the `apps` of every client that was added at run time. If the configuration file
        defines the same app, only the duplicate is removed, and no client changes.
      tags: [administration]
      responses:
        "200":
          description: The app was removed.
          content: { application/json: { schema: { $ref: "#/components/schemas/AppRemoval" } } }
        default: { $ref: "#/components/responses/ChangeError" }

components:
  securitySchemes:
    bearer: { type: http, scheme: bearer, description: A client key. }
    basic: { type: http, scheme: basic, description: A client ID and key. }
  parameters:
    appid:
      name: appid
      in: query
      description: Always send it. It is optional only while the key has one app.
      schema: { $ref: "#/components/schemas/AppID" }
    type: { name: type, in: query, required: true, schema: { type: string, enum: [jsapi, wx_card, agent_config, sdk] } }
    access_token: { name: access_token, in: query, required: true, description: A token or pass., schema: { type: string } }
    force:
      name: force
      in: query
      description: Proceed even if no admin would be left, or if the secret cannot be verified with WeChat.
      schema: { type: boolean, default: false }
  requestBodies:
    Subscriber:
      required: true
      content:
        application/json:
          schema:
            type: object
            required: [subscriber]
            properties:
              appid: { $ref: "#/components/schemas/AppID" }
              subscriber: { type: string }
              corpid: { type: string, description: Selects the backlog of an earlier WeCom app with the same name. }
  responses:
    ChangeError:
      description: |
        400: invalid settings, with all errors listed. 404: no such name. 409: the entry is defined in the configuration
        file, or is the last admin, or the key's hash is taken or is not the client's, or a WeCom app's name is
        still in use. 412: the precondition failed. 502: the secret could not be verified with WeChat.
        503: the disk is unavailable, or Redis is and the change needs it. Only after a 503 may the change still have
        been applied, in which case `errmsg` says so.
      content:
        application/json:
          schema:
            type: object
            required: [errcode, errmsg]
            properties:
              errcode: { type: integer }
              errmsg: { type: string }
              can_force: { type: boolean, description: Whether `force=true` would override the rejection. }
              problems:
                type: array
                items: { type: object, properties: { key: { type: string }, message: { type: string } } }
    Token:
      description: The token to use.
      content:
        application/json:
          schema:
            type: object
            required: [appid, access_token, expires_in]
            properties:
              appid: { type: string }
              access_token: { type: string }
              expires_in: { type: integer, description: How many seconds the token works despite planned renewals. }
              stale: { type: boolean, description: The node cannot confirm that it is up to date. }
              refreshed: { type: boolean, description: Whether the reported token was replaced just now. }
              still_valid: { type: boolean, description: WeChat still accepts the reported token. }
    Failure:
      description: |
        400: invalid request. 401: missing or unknown key. 403: permission denied. 404: no such app or ticket.
        429: rate limit exceeded. 502: WeChat rejected the request. 503: no valid token, no leader or no Redis.
      headers: { Retry-After: { description: Seconds to wait before retrying., schema: { type: integer } } }
      content:
        application/json:
          schema:
            type: object
            required: [errcode, errmsg]
            properties:
              errcode: { type: integer, description: "WeChat's error code if any, otherwise the HTTP status." }
              errmsg: { type: string, description: What happened and what to do. }
    Login:
      description: |
        WeChat's response with its original content type, or an errcode from wxkeeper (40125, 48001, 45011, or -1 if
        nothing was sent).
      content:
        "*/*": { schema: {} }
    WeChat:
      description: A token, a ticket, or an errcode other than 0. A ticket's `expires_in` is an estimate, at least 600.
      content:
        application/json:
          schema:
            type: object
            properties:
              access_token: { type: string }
              ticket: { type: string }
              expires_in: { type: integer }
              errcode: { type: integer }
              errmsg: { type: string }
    Health:
      description: 200 if the node is ready, otherwise 503.
      content:
        application/json:
          schema:
            allOf: [$ref: "#/components/schemas/Readiness"]
            required: [node, role, apps]
            properties:
              node: { type: string }
              role: { type: string, enum: [leader, follower] }
              apps:
                type: object
                properties: { total: { type: integer }, healthy: { type: integer }, unhealthy: { type: integer } }
  schemas:
    AppID: { type: string, examples: [wx0123456789abcdef] }
    Counts:
      type: object
      required: [calls, failed]
      properties: { calls: { type: integer, format: int64 }, failed: { type: integer, format: int64 } }
    Level: { type: string, enum: [healthy, warning, critical] }
    Faults: { type: array, items: { type: string, enum: [redis, wechat, address, disk] } }
    Readiness:
      type: object
      required: [ready, reasons, faults, epoch, redis, stale]
      properties:
        ready: { type: boolean }
        reasons:
          type: array
          items:
            type: string
            enum: [draining, stuck, starting, awaiting-changes, awaiting-tokens, no-valid-token, out-of-sync, degraded]
        faults: { $ref: "#/components/schemas/Faults" }
        leader: { type: string }
        epoch: { type: integer, format: int64 }
        lease_left_ms: { type: integer }
        redis: { type: string, enum: [reachable, unreachable, rejecting, none] }
        sync_age_ms: { type: integer, format: int64 }
        stale: { type: boolean }
    Status:
      allOf: [$ref: "#/components/schemas/Readiness"]
      required: [level, summary, problems, node, nodes, nodes_missing, apps, listing, counters, has_webhook, can_operate]
      properties:
        level: { $ref: "#/components/schemas/Level" }
        summary: { type: string }
        problems: { type: array, maxItems: 20, description: Worst first., items: { $ref: "#/components/schemas/Problem" } }
        cluster: { type: string }
        node:
          type: object
          properties:
            { name: { type: string }, address: { type: string }, role: { type: string }, uptime_seconds: { type: integer } }
        nodes: { type: array, items: { $ref: "#/components/schemas/Peer" } }
        nodes_missing: { type: array, items: { $ref: "#/components/schemas/Peer" } }
        apps: { type: array, items: { $ref: "#/components/schemas/Credential" } }
        secondary_secret:
          type: object
          description: Present while a running node has a `cluster.secondary-secret`.
          required: [needed, summary, needs, missing_on]
          properties:
            needed: { type: boolean, description: False only if it is known that nothing needs it. }
            summary: { type: string }
            advice: { type: string }
            missing_on: { type: array, description: The running nodes that lack it., items: { type: string } }
            needs:
              type: array
              items:
                type: object
                required: [code, summary]
                properties:
                  code: { type: string, enum: [unknown, writers, absent-members, data, passes] }
                  summary: { type: string }
                  nodes: { type: array, items: { type: string } }
                  seconds_left: { type: integer }
        has_webhook: { type: boolean }
        listing: { type: object, required: [total, found, page, pages, limit], additionalProperties: { type: integer } }
        counters:
          type: object
          required: [apps, unhealthy_apps, reads, fetches_succeeded, fetches_failed]
          additionalProperties: { type: integer, format: int64 }
        client: { type: string, description: The id of the requesting client. }
        client_apps: { type: array, items: { type: string }, description: "Its `apps`, unless it has all." }
        is_confined: { type: boolean, description: Whether it sees and operates only `client_apps`. }
        can_operate: { type: boolean }
        can_admin: { type: boolean }
        accepts_changes: { type: boolean, description: False without Redis or without a writable `node.state`. }
        notes: { type: array, items: { type: string }, description: Facts that are worth knowing but are no problems. }
        watch_seconds:
          type: integer
          description: The real time between a token's checks. Present only if it is longer than `wechat.watch`.
        accepts_revocations:
          type: boolean
          description: |
            Whether the node accepts the changes that need no Redis. False without a writable `node.state`, or if Redis
            is unavailable and the node has never synchronized with it.
    Problem:
      type: object
      required: [code, level, summary, apps, app_count]
      properties:
        code: { type: string, description: "The alarm's name, or `in-doubt` for a token that may have been replaced." }
        level: { $ref: "#/components/schemas/Level" }
        subject: { type: string, description: "What it is about besides its apps, such as an API path or a subscriber." }
        errcode: { type: integer }
        summary: { type: string }
        advice: { type: string }
        apps: { type: array, maxItems: 5, items: { $ref: "#/components/schemas/Credential" } }
        app_count: { type: integer }
    Peer:
      type: object
      required: [name, address, state, leader, last_seen_ms, ready, faults, unreachable]
      properties:
        name: { type: string }
        address: { type: string }
        leader: { type: boolean }
        state: { type: string, enum: [up, stopped, lost, unknown] }
        crashed: { type: boolean, description: Whether a lost node is known to have crashed. }
        crashes: { type: integer, description: Its crashes in the last hour. }
        unqueued_events: { type: integer, description: The events that exist only on an absent node's disk. }
        last_seen_ms: { type: integer }
        ready: { type: boolean }
        faults: { $ref: "#/components/schemas/Faults" }
        unreachable: { type: array, items: { type: string }, description: The running nodes that it cannot reach. }
        version: { type: string }
        configuration: { type: string, description: A fingerprint of the apps and clients in its file. }
        started_at: { type: string, format: date-time }
        reloaded_at: { type: string, format: date-time, description: Absent if it has never reloaded. }
        fetched_at: { type: string, format: date-time, description: Absent if it has not fetched since it started. }
        accounts: { type: string, description: A fingerprint that is equal for nodes that serve the same accounts. }
    Credential:
      type: object
      required: [appid, type, healthy, state, version, rotations_today]
      properties:
        appid: { type: string, description: "`APPID#TYPE` for a ticket." }
        name: { type: string }
        kind: { type: string, enum: [official-account, mini-program, wecom] }
        source: { $ref: "#/components/schemas/Source" }
        type: { type: string, enum: [stable, classic, wecom, ticket, none] }
        healthy: { type: boolean }
        state: { type: string, enum: [missing, failing, in-doubt, healthy] }
        version: { type: integer, format: int64 }
        fingerprint: { type: string }
        seconds_left: { type: integer }
        lifetime_seconds: { type: integer }
        cause: { type: string, description: Why it was fetched. `due` is a planned renewal. }
        age_seconds: { type: integer }
        error: { type: object, properties: { code: { type: string }, errcode: { type: integer }, summary: { type: string } } }
        next_attempt_seconds: { type: integer }
        rotations_today: { type: integer }
    Names: { type: [array, "null"], items: { type: string } }
    Source: { type: string, enum: [file, api] }
    Pending: { type: array, items: { type: string }, description: The nodes that have not confirmed the change. }
    RemovesAccess:
      type: boolean
      description: |
        Whether the change takes access away, which the `pending` nodes may still grant. True for revoking or suspending
        a client, rotating its key without grace, narrowing its `can`, `apps`, `calls`, `from` or `until`, removing an
        app, removing or redirecting a subscriber, changing callback keys, and turning off `drop-in` or changing the
        secret while it is on.
    Origin:
      type: object
      required: [source]
      properties:
        source: { $ref: "#/components/schemas/Source" }
        version: { type: string, description: "Like `changed_by` and `changed_at`, absent if `source` is `file`." }
        changed_by: { type: string }
        changed_at: { type: string, format: date-time }
        subscriptions:
          type: array
          description: For an app with callbacks, where its events go and which admin chose that.
          items:
            type: object
            required: [id, destination, blocked]
            properties:
              id: { type: string }
              destination: { type: string, description: "A URL without its query, or `client:ID`." }
              set_by: { type: string }
              set_at: { type: string, format: date-time }
              blocked:
                type: boolean
                description: |
                  Whether the URL names an address outside `node.subscriber-networks`. A host name is checked at each
                  connection instead, and shows up as a failed delivery.
        pending: { $ref: "#/components/schemas/Pending" }
        removes_access: { $ref: "#/components/schemas/RemovesAccess" }
        changed: { type: boolean, description: "In the response to a change, false if all was already as requested." }
    Revocation:
      type: object
      required: [id, pending, removes_access, other_keys, in_file, created_clients, created_subscribers]
      properties:
        id: { type: string }
        pending: { $ref: "#/components/schemas/Pending" }
        removes_access: { $ref: "#/components/schemas/RemovesAccess" }
        other_keys:
          type: array
          items: { type: string }
          description: The nodes whose file gives the revoked client another key, which still works there.
        in_file: { type: boolean, description: The revoked key is still in the node's file. Replace it there too. }
        created_clients:
          type: array
          items: { type: string }
          description: The clients that have a valid key that the revoked client issued.
        created_subscribers:
          type: array
          items: { type: string }
          description: The subscribers whose destination the revoked client chose, as `APPID/NAME`.
    AppRemoval:
      type: object
      required: [appid, pending, removes_access, listed_in_file]
      properties:
        appid: { type: string }
        pending: { $ref: "#/components/schemas/Pending" }
        removes_access: { $ref: "#/components/schemas/RemovesAccess" }
        listed_in_file:
          type: array
          items: { type: string }
          description: |
            The clients that still list the app in the node's file or in `client.apps`, and would get any new app with
            the same name.
    ClientSettings:
      type: object
      description: >-
        The same client settings as in the configuration file, except `key`. An admin cannot be given a list of `apps`.
        A request may include the read-only fields of a response, which are ignored. Only `suspended` is rejected, if it
        differs from the client's state. `can: null` is rejected if the default would add a permission.
      properties:
        apps: { oneOf: [{ enum: [all, none] }, $ref: "#/components/schemas/Names"] }
        can: { type: [array, "null"], items: { enum: [read, refresh, login, call, listen, observe, operate, admin] } }
        calls: { $ref: "#/components/schemas/Names" }
        from: { $ref: "#/components/schemas/Names" }
        until: { type: [string, "null"], format: date, description: "The last day on which the client works, in UTC." }
        limits:
          type: [object, "null"]
          properties:
            daily-calls:
              type: [string, integer, "null"]
              examples: ["5000"]
              description: Gateway calls on all nodes together, in one day in Beijing. A response has it as a string.
          additionalProperties: { type: [string, "null"], examples: [100/s] }
    Client:
      allOf: [$ref: "#/components/schemas/Origin", $ref: "#/components/schemas/ClientSettings"]
      required: [id, apps, can, limits, keys]
      properties:
        id: { type: string }
        key: { type: string, description: Returned only by the request that created the key. }
        suspended: { type: boolean }
        without_redis:
          type: boolean
          description: True in the response to a change that was made without Redis. Resuming a client needs Redis.
        daily_calls_used:
          type: integer
          description: With `limits.daily-calls`, the calls that have counted today, as far as the node knows.
        keys: { type: array, items: { $ref: "#/components/schemas/Key" } }
    Key:
      type: object
      required: [id, state]
      properties:
        id: { type: string, description: Identifies the key without revealing any part of it or its hash. }
        state: { type: string, enum: [current, expiring, expired] }
        created_at: { type: string, format: date-time }
        created_by: { type: string, description: The admin who created the key. }
        until: { type: string, format: date-time }
        last_seen: { type: string, format: date-time }
        last_address: { type: string }
        seen:
          type: array
          description: |
            The last use from each of a few addresses, newest first. Like `last_seen` and `last_address`, it is absent
            while Redis is unavailable or a running node has uses that it cannot write, and in the response to a change.
          items: { type: object, properties: { address: { type: string }, at: { type: string, format: date-time } } }
        seen_since:
          type: string
          format: date-time
          description: |
            Present if the records begin after the key was created, for example because Redis has lost them. Earlier
            uses may be missing from `seen`, so an empty list shows only that the key has not been used since this time.
    AppSettings:
      type: object
      description: >-
        The same app settings as in the configuration file. Only the file can set `base-url` and custom `publish` keys.
        A request may include the read-only fields of a response, which are ignored.
      properties:
        secret: { type: [string, "null"], writeOnly: true, description: "Optional with `api: none`." }
        has_secret: { type: boolean, readOnly: true }
        previous_callback_keys_until:
          type: string
          format: date-time
          readOnly: true
          description: When the callback keys that were replaced stop working. Absent if none works.
        name: { type: [string, "null"] }
        kind: { enum: [official-account, mini-program, wecom, null] }
        api: { enum: [stable, classic, none, null] }
        corpid: { type: [string, "null"] }
        tickets: { $ref: "#/components/schemas/Names" }
        js-domains: { $ref: "#/components/schemas/Names" }
        drop-in: { enum: [appsecret, null] }
        base-url: { type: string, readOnly: true }
        publish:
          type: [array, "null"]
          items:
            anyOf:
              - { type: string, description: A preset. }
              - { type: object, required: [key], properties: { key: { type: string }, expires-key: { type: string } } }
        callback:
          type: [object, "null"]
          description: Responses omit `token` and `aes-key`.
          properties:
            token: { type: [string, "null"], writeOnly: true }
            aes-key: { type: [string, "null"], writeOnly: true }
            mode: { enum: [safe, compatible, plain, null] }
            subscribers:
              type: [array, "null"]
              description: Replaces the list. Use a bare `id` to keep an existing subscriber.
              items: { anyOf: [$ref: "#/components/schemas/Subscriber", type: string] }
    Subscriber:
      type: object
      description: >-
        In a request, this is a merge patch for the existing subscriber with that `id`: omitted settings stay, and
        `null` resets one. An app's settings show a query and a subscriber's own keys as `<redacted>`. Sending that
        back keeps the stored value, and is an error if there is none. With a new `url` or `client`, each of the
        subscriber's own keys must be given again, or be `null` for the account's.
      required: [id]
      properties:
        id: { type: string }
        url: { type: [string, "null"] }
        client: { type: [string, "null"] }
        replies: { enum: [true, false, "true", "false", only, null] }
        types: { type: [array, "null"], items: { type: string } }
        token: { type: [string, "null"] }
        aes-key: { type: [string, "null"] }
        mode: { enum: [safe, plain, null] }
    Backlog:
      allOf: [$ref: "#/components/schemas/Subscriber"]
      required: [appid, backlog, lost]
      properties:
        appid: { type: string }
        name: { type: string, description: The app's display name. }
        corpid: { type: string }
        removed: { type: boolean, description: The subscriber is no longer configured but still has a backlog. }
        problem: { type: string, description: Why the subscriber cannot get its events. }
        backlog: { type: integer }
        set_by: { type: string, description: The admin who chose the destination. }
        set_at: { type: string, format: date-time }
        oldest_at: { type: string, format: date-time }
        lost: { type: integer }
        lost_at: { type: string, format: date-time }
        last_error:
          type: object
          properties: { at: { type: string, format: date-time }, summary: { type: string }, advice: { type: string } }
    FetchedEvent:
      allOf: [$ref: "#/components/schemas/CallbackEvent"]
      required: [message]
      properties:
        message: { type: string, description: "The original XML or JSON from WeChat, decrypted." }
        push:
          type: object
          properties: { query: { type: string }, content_type: { type: string }, body: { type: string } }
    CallbackEvent:
      type: object
      required: [id, appid, type, received_at]
      properties:
        id: { type: string, description: Identical across subscribers and redeliveries. }
        appid: { type: string }
        type: { type: string, description: "`Event` if present, otherwise `MsgType`.", examples: [text, subscribe] }
        received_at: { type: string, format: date-time }
    App:
      allOf: [$ref: "#/components/schemas/Origin", $ref: "#/components/schemas/AppSettings"]
      required: [appid, kind, tickets]
      properties: { appid: { type: string } }
    Event:
      type: object
      required: [at_ms, node, type, outcome, summary]
      properties:
        at_ms: { type: integer, format: int64 }
        node: { type: string }
        type:
          type: string
          enum: [takeover, step-down, crash, membership, rotation, repair, operator-request, change, login, secret-rotation]
        outcome: { type: string, enum: [started, succeeded, failed] }
        summary: { type: string }
        reason: { type: string }
        client: { type: string }
        address: { type: string, description: Where the client's request came from. }
        settings:
          type: array
          description: What a change did to each setting. Of two long lists, only the items that differ are shown.
          items:
            type: object
            required: [name]
            properties:
              name: { type: string, examples: [limits.calls] }
              old: { type: string }
              new: { type: string }
              secret: { type: boolean, description: "The change is in a secret, which is not shown." }
        epoch: { type: integer, format: int64 }
        appid: { type: string }
        name: { type: string }
        fingerprint: { type: string }
        errcode: { type: integer }
        took_ms: { type: integer }
