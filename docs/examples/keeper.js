// Gets the access_token of one app from wxkeeper. Needs Node 18.
class Keeper {
  #cached = { token: null, askAgain: 0, keepUntil: 0 }
  #refreshing = Promise.resolve()
  #failed = { refused: null, error: null, until: 0 }

  constructor (url, key, appid) { Object.assign(this, { url, key: key.trim(), appid }) }

  /** The current token, cached for a minute, or up to two hours on any error, even a revoked key. */
  async token () {
    const old = this.#cached
    if (Date.now() < old.askAgain) return old.token
    try {
      return await this.#ask(`/token?appid=${encodeURIComponent(this.appid)}`, 5000)
    } catch (error) {
      if (Date.now() >= old.keepUntil) throw error
      this.#cached = { ...old, askAgain: Date.now() + 5000 }
      return old.token
    }
  }

  /** Reports a token that WeChat rejected and returns the one to use instead. */
  refresh (refused) {
    const turn = this.#refreshing.then(async () => {
      const { token, askAgain } = this.#cached
      if (token !== refused && Date.now() < askAgain) return token // another caller was faster
      // Callers queued behind a failed report share its error.
      if (this.#failed.refused === refused && Date.now() < this.#failed.until) throw this.#failed.error
      const body = JSON.stringify({ appid: this.appid, access_token: refused })
      try {
        return await this.#ask('/token/refresh', 20000, { method: 'POST', body })
      } catch (error) {
        this.#failed = { refused, error, until: Date.now() + 2000 }
        throw error
      }
    })
    this.#refreshing = turn.catch(() => {})
    return turn
  }

  async #ask (path, limit, options = {}) {
    const asked = Date.now()
    const response = await fetch(this.url + path, {
      ...options, headers: { authorization: `Bearer ${this.key}` }, signal: AbortSignal.timeout(limit)
    })
    if (!response.ok) throw new Error(`wxkeeper: ${response.status}: ${await response.text()}`)
    const { access_token: token, expires_in: life } = await response.json()
    const keepUntil = asked + 7200 * 1000 // a token that is not renewed can outlast expires_in
    this.#cached = { token, askAgain: asked + Math.min(60, life) * 1000, keepUntil }
    return token
  }
}

module.exports = { Keeper }
