// client.js JOB LIBRARY: see SDKCaller.swift.
const { existsSync } = require('node:fs')
const http = require('node:http')
const { text } = require('node:stream/consumers')
const { setTimeout: sleep } = require('node:timers/promises')
const { Keeper } = require('../../../../docs/examples/keeper.js')

const { URL, KEY, APPID, WECHAT, NAME, STOP, PAUSE } = process.env
const [job, library] = process.argv.slice(2)
const keeper = new Keeper(URL, KEY + '\n', APPID) // as read from a file
const dropIn = `${URL}/cgi-bin/token?grant_type=client_credential&appid=${APPID}&secret=${KEY}`
let pass

async function request (url, json) {
  const headers = url.startsWith(`${URL}/token`) ? { authorization: `Bearer ${KEY}` } : {}
  const options = { method: json ? 'POST' : 'GET', headers, body: JSON.stringify(json) }
  const response = library === 'http'
    ? await new Promise((resolve, reject) => http.request(url, options, resolve).on('error', reject).end(options.body))
    : await fetch(url, options)
  const [status, body] = [response.status ?? response.statusCode, await text(response.body ?? response)]
  if (status !== 200) throw new Error(`HTTP ${status} ${body}`)
  return JSON.parse(body)
}

async function field (name, url, json) {
  const reply = await request(url, json)
  if (!reply[name]) throw new Error(JSON.stringify(reply))
  return reply[name]
}

async function read () {
  await field('access_token', dropIn)
  const login = { grant_type: 'client_credential', appid: APPID, secret: KEY }
  await field('access_token', `${URL}/cgi-bin/stable_token`, login)
  return field('access_token', `${URL}/token?appid=${APPID}`)
}

async function logIn () {
  const newCode = () => field('code', `${WECHAT}/simulator/code`, { appid: APPID, openid: 'user' })
  const app = `appid=${APPID}&secret=${KEY}&grant_type=authorization_code`
  await field('session_key', `${URL}/sns/jscode2session?${app}&js_code=${await newCode()}`)
  const token = await field('access_token', `${URL}/sns/oauth2/access_token?${app}&code=${await newCode()}`)
  await field('errmsg', `${URL}/sns/auth?access_token=${token}&openid=user`)
  return field('openid', `${URL}/sns/userinfo?access_token=${token}&openid=user`)
}

async function step (content) {
  if (job === 'logins') return logIn()
  if (job === 'messages') {
    pass ??= await field('access_token', dropIn)
    return field('msgid', `${URL}/cgi-bin/message/custom/send?access_token=${pass}`, { text: { content } })
  }
  const token = await (library === 'example' ? keeper.token() : read())
  if ((await request(`${WECHAT}/cgi-bin/getcallbackip?access_token=${token}`)).ip_list) return token
  if (library === 'example') return keeper.refresh(token)
  return field('access_token', `${URL}/token/refresh`, { appid: APPID, access_token: token })
}

async function main () {
  for (let number = 1; !existsSync(STOP); number++) {
    console.log(await step(`${NAME} 消息 ${number}`).then(result => `ok ${result}`, error => `error ${error}`))
    await sleep(Number(PAUSE))
  }
  process.exit()
}

main()
