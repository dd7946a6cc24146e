-- The inbox for callbacks. ARGV[1] names the script to run.
--
-- Inbox.swift says what each script does, and RedisInbox.swift makes the arguments and reads the replies.
--
-- Each subscriber has a stream with one consumer group. An entry that has been read stays in the group's list of pending
-- entries until the subscriber has it, and belongs to one of these consumers meanwhile:
--
--   node:ID      A node is delivering it.
--   waiting:N    It waits for its next try, or for a client's acknowledgement. "Retry now" raises N.
--   nobody       It is due.
--
-- An entry is also due when its time is up, or when its consumer is a missing node or an earlier N.

local prefix, node, sizeLimit = ARGV[2], ARGV[3], tonumber(ARGV[4])
local totalsKey, sizesKey, marksKey, nodesKey, troubleKey, notesKey = unpack(KEYS)

local clock = redis.call('TIME')
local now = clock[1] * 1000 + math.floor(clock[2] / 1000) -- All times are in milliseconds.

-- InboxFormat.swift explains these.
local MARK_LIFE = 5 * 3600 * 1000
local TROUBLE_LIFE = 3 * 86400 * 1000
local EVENT_OVERHEAD, MARK_BYTES, MARK_SHARE = 256, 128, 1 / 4
local MAX_CLAIM_BYTES, MAX_REMOVALS, MAX_REPORTED_QUEUES, MAX_NOTES = 1048576, 4000, 500, 100

local GROUP = 'nodes'
local MISSING_AFTER = 5000 -- A node calls ten times a second.
local MAX_QUEUES = 20000
local MAX_TEXT_BYTES = 512 * 1024
local MAX_MEMORY_SHARE = 0.75 -- The rest of maxmemory is left to the tokens.

-- Streams know how long an entry has been idle, but not when it is due. So every entry is due after this long, and
-- one that is to be due sooner gets a head start.
local DUE_WHEN_IDLE = 120000

-- Lua would write a large number with an exponent.
local function digits(number)
  return string.format('%.0f', number)
end

-- A count or a time; anything else is zero.
local function whole(text)
  if not text or #text > 15 or not text:match('^%d+$') then return 0 end
  return tonumber(text)
end

-- Deletes the key if it has another type.
local function checkType(key, expected)
  local found = redis.call('TYPE', key).ok
  if found ~= expected and found ~= 'none' then redis.call('UNLINK', key) end
end

checkType(totalsKey, 'hash')
checkType(notesKey, 'list')
for _, key in ipairs({ sizesKey, marksKey, nodesKey, troubleKey }) do checkType(key, 'zset') end

-- Queues -------------------------------------------------------------------------------------------------------------

local openQueues = {}

-- `ids` leads from an event's id to its entry in `stream`, and `state` has the queue's last failure and its losses.
local function openQueue(name)
  if openQueues[name] then return openQueues[name] end
  local stream = prefix .. 'queue:' .. name
  local queue = { name = name, stream = stream, ids = stream .. ':ids', state = stream .. ':state' }
  checkType(queue.stream, 'stream')
  checkType(queue.ids, 'hash')
  checkType(queue.state, 'hash')
  openQueues[name] = queue
  return queue
end

local function totalOfEvents()
  return whole(redis.call('HGET', totalsKey, 'bytes'))
end

local function resize(queue, change)
  redis.call('ZINCRBY', sizesKey, digits(change), queue.name)
  redis.call('HSET', totalsKey, 'bytes', digits(math.max(totalOfEvents() + change, 0)))
end

-- An empty queue has no stream, so that its consumers do not pile up and its size cannot drift.
local function deleteQueue(queue)
  redis.call('UNLINK', queue.stream, queue.ids)
  resize(queue, -whole(redis.call('ZSCORE', sizesKey, queue.name)))
  redis.call('ZREM', sizesKey, queue.name)
  if redis.call('ZCARD', sizesKey) == 0 then redis.call('HSET', totalsKey, 'bytes', 0) end
end

-- The first event from an entry's id on, or from the beginning for '-'; nil if there is none up to `last`.
local function readEvent(queue, first, last)
  local entry = redis.call('XRANGE', queue.stream, first, last, 'COUNT', 1)[1]
  if not entry then return nil end
  local fields = entry[2]
  return { entryID = entry[1], id = fields[2], receivedAt = whole(fields[4]), text = fields[6] or '' }
end

local function findEvent(queue, id)
  local entryID = redis.call('HGET', queue.ids, id)
  if not entryID or not entryID:match('^%d+%-%d+$') then return nil end
  return readEvent(queue, entryID, entryID)
end

local function removeEvent(queue, event)
  redis.call('XACK', queue.stream, GROUP, event.entryID)
  redis.call('XDEL', queue.stream, event.entryID)
  redis.call('HDEL', queue.ids, event.id)
  resize(queue, -(#event.text + EVENT_OVERHEAD))
  if redis.call('XLEN', queue.stream) == 0 then deleteQueue(queue) end
end

local function setState(queue, ...)
  redis.call('HSET', queue.state, ...)
  redis.call('EXPIRE', queue.state, TROUBLE_LIFE / 1000)
end

local function noteTrouble(queue, ...)
  setState(queue, ...)
  redis.call('ZADD', troubleKey, digits(now), queue.name)
end

local function loseEvent(queue, event)
  removeEvent(queue, event)
  local lostCount = whole(redis.call('HGET', queue.state, 'lost')) + 1
  noteTrouble(queue, 'lost', digits(lostCount), 'lostAt', digits(now))
end

-- Claims -------------------------------------------------------------------------------------------------------------

local function ensureGroup(queue)
  if #redis.call('XINFO', 'GROUPS', queue.stream) == 0 then redis.call('XGROUP', 'CREATE', queue.stream, GROUP, 0) end
end

local function waitingConsumer(queue)
  return 'waiting:' .. digits(whole(redis.call('HGET', queue.state, 'round')))
end

local function hold(queue, entryID, consumer, duration)
  local headStart = digits(math.max(DUE_WHEN_IDLE - duration, 0))
  redis.call('XCLAIM', queue.stream, GROUP, consumer, 0, entryID, 'IDLE', headStart, 'JUSTID')
end

-- Reads the next entries for the first time; they are due until they are held.
local function readNewEntries(queue, count)
  local reply = redis.call('XREADGROUP', 'GROUP', GROUP, 'nobody', 'COUNT', count, 'STREAMS', queue.stream, '>')
  return reply and reply[1][2] or {}
end

local function isAlive(consumer)
  return redis.call('ZSCORE', nodesKey, consumer) ~= false
end

-- Gives overdue entries to nobody. A call looks at a thousand entries, and the next goes on from there.
local function releaseOverdueEntries(queue)
  local cursor = (redis.call('HGET', queue.state, 'cursor') or ''):match('^%d+%-%d+$') or '0-0'
  local reply = redis.call('XAUTOCLAIM', queue.stream, GROUP, 'nobody', DUE_WHEN_IDLE, cursor, 'COUNT', 100, 'JUSTID')
  if reply[1] ~= cursor then setState(queue, 'cursor', reply[1]) end
end

-- Each of these two returns a function that gives the id of one entry after the other, and then nil.

local function newEntries(queue)
  return function()
    local entry = readNewEntries(queue, 1)[1]
    return entry and entry[1]
  end
end

local function dueEntries(queue)
  releaseOverdueEntries(queue)
  local gone = {}
  for _, pair in ipairs(redis.call('XPENDING', queue.stream, GROUP)[4] or {}) do
    if pair[1] ~= waitingConsumer(queue) and not isAlive(pair[1]) then table.insert(gone, pair[1]) end
  end
  return function()
    for _, consumer in ipairs(gone) do
      local pending = redis.call('XPENDING', queue.stream, GROUP, '-', '+', 1, consumer)[1]
      if pending then return pending[1] end
    end
  end
end

-- The size limit -----------------------------------------------------------------------------------------------------

-- Both are zero if INFO is denied, and the second is if there is no maxmemory.
local function memory()
  local info = redis.pcall('INFO', 'memory')
  if type(info) ~= 'string' then return 0, 0 end
  return whole(info:match('\nused_memory:(%d+)')), whole(info:match('\nmaxmemory:(%d+)'))
end

local function effectiveLimit(maxMemory)
  if maxMemory == 0 then return sizeLimit end
  return math.min(sizeLimit, math.floor(maxMemory / 2))
end

local function totalBytes()
  return totalOfEvents() + redis.call('ZCARD', marksKey) * MARK_BYTES
end

local function forgetOldMarks(limit)
  local expiredCount = redis.call('ZCOUNT', marksKey, '-inf', digits(now))
  local excessCount = redis.call('ZCARD', marksKey) - math.floor(limit * MARK_SHARE / MARK_BYTES)
  local count = math.min(math.max(expiredCount, excessCount), MAX_REMOVALS)
  if count > 0 then redis.call('ZREMRANGEBYRANK', marksKey, 0, count - 1) end
end

local function shrink(limit)
  for _ = 1, MAX_REMOVALS do
    local largest = redis.call('ZRANGE', sizesKey, -1, -1)[1]
    if not largest or totalBytes() <= limit then return end
    local queue = openQueue(largest)
    local oldest = readEvent(queue, '-', '+')
    if oldest then loseEvent(queue, oldest) else deleteQueue(queue) end
  end
end

-- Adding -------------------------------------------------------------------------------------------------------------

local function hasMark(mark)
  return whole(redis.call('ZSCORE', marksKey, mark)) > now
end

local function setMark(mark)
  redis.call('ZADD', marksKey, digits(now + MARK_LIFE), mark)
end

-- Returns the id of the entry, or nil if the event is in this queue already.
local function enqueue(queue, id, receivedAt, text)
  if findEvent(queue, id) then return nil end
  local entryID = redis.call('XADD', queue.stream, '*', 'id', id, 'at', receivedAt, 'text', text)
  if redis.call('XLEN', queue.stream) == 1 then ensureGroup(queue) end
  redis.call('HSET', queue.ids, id, entryID)
  resize(queue, #text + EVENT_OVERHEAD)
  return entryID
end

-- A group reads in order, so this fails behind a long backlog; each attempt shortens that by a hundred.
local function claimLastEntry(queue, entryID, duration)
  ensureGroup(queue)
  local entries = readNewEntries(queue, 100)
  if #entries == 0 or entries[#entries][1] ~= entryID then return false end
  hold(queue, entryID, node, duration)
  return true
end

local function addArrival(claimDuration, id, receivedAt, text, mark, signatureMark, note, replier, subscribers)
  if hasMark(mark) then
    if signatureMark ~= '' then setMark(signatureMark) end
    return 'duplicate'
  end
  if signatureMark ~= '' and hasMark(signatureMark) then return 'reusedSignature' end

  local outcome = 'stored'
  for name in subscribers:gmatch('%S+') do
    local queue = openQueue(name)
    local entryID = enqueue(queue, id, receivedAt, text)
    if entryID and name == replier and claimLastEntry(queue, entryID, claimDuration) then outcome = 'claimed' end
  end
  -- Marks come last. Redis does not undo a script that fails, and the next attempt must not look like a duplicate.
  setMark(mark)
  if signatureMark ~= '' then setMark(signatureMark) end
  if note ~= '' then redis.call('LPUSH', notesKey, note) end
  return outcome
end

-- The scripts --------------------------------------------------------------------------------------------------------

local scripts = {}

-- Takes eight arguments for each arrival.
function scripts.add(claimDuration, ...)
  local usedMemory, maxMemory = memory()
  if maxMemory > 0 and usedMemory > maxMemory * MAX_MEMORY_SHARE then
    return redis.error_reply('OOM the rest of maxmemory is left to the tokens')
  end
  -- WAIT covers what this connection has written. A duplicate writes nothing else, and its first copy may not have
  -- reached a replica yet.
  redis.call('HSET', totalsKey, 'addedAt', digits(now))

  local arguments, outcomes = { ... }, {}
  for first = 1, #arguments, 8 do
    table.insert(outcomes, addArrival(tonumber(claimDuration), unpack(arguments, first, first + 7)))
  end
  redis.call('LTRIM', notesKey, 0, MAX_NOTES - 1)
  forgetOldMarks(effectiveLimit(maxMemory))
  shrink(effectiveLimit(maxMemory))
  return outcomes
end

function scripts.subscribers()
  return redis.call('ZRANGE', sizesKey, -MAX_QUEUES, -1)
end

function scripts.claim(name, isForClient, duration, limit)
  local queue = openQueue(name)
  if redis.call('XLEN', queue.stream) == 0 then
    if redis.call('ZSCORE', sizesKey, name) then deleteQueue(queue) end
    return {}
  end
  ensureGroup(queue)

  local consumer = isForClient == '1' and waitingConsumer(queue) or node
  local events, bytes, steps = {}, 0, 0

  local function takeFrom(nextEntry, maxSteps)
    while steps < maxSteps and bytes < MAX_CLAIM_BYTES do
      local entryID = nextEntry()
      if not entryID then break end
      steps = steps + 1

      local event = readEvent(queue, entryID, entryID)
      if event and #event.id == 32 and #event.text <= MAX_TEXT_BYTES then
        hold(queue, entryID, consumer, tonumber(duration))
        table.insert(events, { event.id, event.receivedAt, event.text })
        bytes = bytes + #event.text
      else -- No node has written this.
        redis.call('XACK', queue.stream, GROUP, entryID)
        redis.call('XDEL', queue.stream, entryID)
      end
    end
  end

  takeFrom(newEntries(queue), tonumber(limit) / 2)
  takeFrom(dueEntries(queue), tonumber(limit))
  takeFrom(newEntries(queue), tonumber(limit))
  return events
end

-- Takes four arguments for each settlement; the delay is '' if the subscriber has the event.
function scripts.settle(...)
  local arguments = { ... }
  for first = 1, #arguments, 4 do
    local name, id, failure, delay = unpack(arguments, first, first + 3)
    local queue = openQueue(name)
    local event = findEvent(queue, id)
    if event and delay == '' then
      removeEvent(queue, event)
    elseif event then
      hold(queue, event.entryID, waitingConsumer(queue), tonumber(delay))
    end
    if failure ~= '' then noteTrouble(queue, 'failure', failure, 'failedAt', digits(now)) end
  end
  return {}
end

function scripts.retry(name)
  local queue = openQueue(name)
  setState(queue, 'round', digits(whole(redis.call('HGET', queue.state, 'round')) + 1))
  return {}
end

function scripts.discard(name)
  local queue = openQueue(name)
  local count = redis.call('XLEN', queue.stream)
  deleteQueue(queue)
  return count
end

function scripts.expire(cutoff)
  redis.call('ZREMRANGEBYSCORE', troubleKey, '-inf', digits(now - TROUBLE_LIFE))

  local removalsLeft = MAX_REMOVALS
  for _, name in ipairs(redis.call('ZRANGE', sizesKey, -MAX_REPORTED_QUEUES, -1)) do
    local queue = openQueue(name)
    local oldest = readEvent(queue, '-', '+')
    while oldest and oldest.receivedAt < tonumber(cutoff) and removalsLeft > 0 do
      loseEvent(queue, oldest)
      removalsLeft = removalsLeft - 1
      oldest = readEvent(queue, '-', '+')
    end
  end
  return {}
end

-- Returns the bytes, their limit, and a row for each queue; a queue may have two.
function scripts.report()
  local rows = {}
  for _, key in ipairs({ sizesKey, troubleKey }) do
    for _, name in ipairs(redis.call('ZRANGE', key, -MAX_REPORTED_QUEUES, -1)) do
      local queue = openQueue(name)
      local oldest = readEvent(queue, '-', '+')
      local failure, failedAt, lost, lostAt =
        unpack(redis.call('HMGET', queue.state, 'failure', 'failedAt', 'lost', 'lostAt'))
      table.insert(rows, {
        name, redis.call('XLEN', queue.stream), oldest and oldest.receivedAt or 0,
        failure or '', whole(failedAt), whole(lost), whole(lostAt),
      })
    end
  end
  local _, maxMemory = memory()
  return { totalBytes(), effectiveLimit(maxMemory), rows }
end

function scripts.notes()
  return redis.call('LRANGE', notesKey, 0, MAX_NOTES - 1)
end

-- Redis checks maxmemory only at a script's first write, and never refuses a removal. So this lets events leave a full
-- Redis, while `add` has to pass the check.
if ARGV[1] ~= 'add' then redis.call('ZREMRANGEBYSCORE', nodesKey, '-inf', digits(now - MISSING_AFTER)) end
redis.call('ZADD', nodesKey, digits(now), node)

return scripts[ARGV[1]](unpack(ARGV, 5))
