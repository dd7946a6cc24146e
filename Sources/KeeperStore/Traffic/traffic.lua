-- The call log, the usage and the sightings of keys. ARGV[1] names the script to run.
--
-- TrafficStore.swift says what each script does, and RedisTrafficStore.swift makes the arguments and reads the replies.
-- As in scripts.lua, anyone may have written to these keys: what no node would have written is deleted or ignored.

local DAY = 86400 -- Times are in seconds.
local LOG_LIFE = 30 * DAY
local USAGE_LIFE = 31 * DAY
local SIGHTINGS_LIFE = 90 * DAY

local LOG_CAPACITY = 10000
local PAGE_ITEMS = 200
local PAGE_BYTES = 256 * 1024
local MAX_BATCH_BYTES = 128 * 1024
local MAX_VALUE_BYTES = 2048

-- The rest of maxmemory is left to the tokens.
local MAX_MEMORY_SHARE = 0.75

-- A count or a position; nil for anything else.
local function whole(text)
  if not text or #text > 13 or not text:match('^%d+$') then return nil end
  return tonumber(text)
end

-- Lua would write a large number with an exponent.
local function digits(number)
  return string.format('%.0f', number)
end

-- Deletes the key if it has another type.
local function checkType(key, expected)
  local found = redis.call('TYPE', key).ok
  if found ~= expected and found ~= 'none' then redis.call('UNLINK', key) end
end

-- False if there is no maxmemory, or if INFO is denied.
local function isNearlyFull()
  local info = redis.pcall('INFO', 'memory')
  if type(info) ~= 'string' then return false end
  local used = tonumber(info:match('\nused_memory:(%d+)')) or 0
  local limit = tonumber(info:match('\nmaxmemory:(%d+)')) or 0
  return limit > 0 and used > limit * MAX_MEMORY_SHARE
end

local reads, writes = {}, {}

-- Logs: sorted sets of batches, with their positions as scores ---------------------------------------------------------

function writes.append()
  local log, batch, count = KEYS[1], ARGV[2], tonumber(ARGV[3])
  checkType(log, 'zset')
  local last = whole(redis.call('ZRANGE', log, -1, -1, 'WITHSCORES')[2])
  if not last then
    redis.call('UNLINK', log)
    last = 0
  end
  redis.call('ZADD', log, digits(last + count), batch)
  redis.call('ZREMRANGEBYSCORE', log, '-inf', digits(last + count - LOG_CAPACITY))
  redis.call('EXPIRE', log, LOG_LIFE)
  return {}
end

-- Returns 1 if there is more, and then a position and a text for each batch.
function reads.batches()
  local log, from = KEYS[1], ARGV[2]
  local step = 10 -- Batches are fetched a few at a time, because all of a page's might be large.
  checkType(log, 'zset')
  local page, bytes = {}, 0
  for offset = 0, PAGE_ITEMS - 1, step do
    local found = redis.call('ZRANGEBYSCORE', log, from, '+inf', 'WITHSCORES', 'LIMIT', offset, step)
    for index = 1, #found, 2 do
      local text, position = found[index], whole(found[index + 1])
      if position and #text <= MAX_BATCH_BYTES then
        page[#page + 1] = { position, text }
        bytes = bytes + #text
      end
      if bytes > PAGE_BYTES then return { 1, page } end
    end
    if #found < 2 * step then return { 0, page } end
  end
  return { 1, page }
end

-- Usage: a hash of rows for each day, and one that counts each owner's rows --------------------------------------------

-- The calls, the failures and the reads with which a row's value begins; zeros if it is not a row.
local function counts(value)
  local calls, failed, readCount = (value or ''):match('^(%d+) (%d+) (%d+) ')
  return whole(calls) or 0, whole(failed) or 0, whole(readCount) or 0
end

-- Whether there is room for a new row; if so, it counts as the owner's.
local function admit(rows, owners, owner, limit)
  local free = limit - redis.call('HLEN', rows)
  if owner == '' then return free > 0 end
  local owned = whole(redis.call('HMGET', owners, owner)[1]) or 0
  if owned >= free then return false end
  redis.call('HSET', owners, owner, owned + 1)
  return true
end

function writes.add()
  local rows, owners = KEYS[1], KEYS[2]
  checkType(rows, 'hash')
  checkType(owners, 'hash')
  -- If EXPIRE is denied, the script fails here, and not after it has written a day that would stay for ever.
  redis.call('EXPIRE', rows, USAGE_LIFE)
  local refused = {}
  for index = 2, #ARGV, 7 do
    local id, label, calls, failed, readCount, owner, limit = unpack(ARGV, index, index + 6)
    local value = redis.call('HMGET', rows, id)[1]
    if value or admit(rows, owners, owner, tonumber(limit)) then
      local oldCalls, oldFailed, oldReads = counts(value)
      local fields = { digits(oldCalls + calls), digits(oldFailed + failed), digits(oldReads + readCount), label }
      redis.call('HSET', rows, id, table.concat(fields, ' '))
    else
      refused[#refused + 1] = id
    end
  end
  redis.call('EXPIRE', rows, USAGE_LIFE)
  redis.call('EXPIRE', owners, USAGE_LIFE)
  return refused
end

-- Returns the next cursor, and then an id and a value for each row.
function reads.usage()
  local rows, cursor = KEYS[1], ARGV[2]
  checkType(rows, 'hash')
  local nextCursor, found = unpack(redis.call('HSCAN', rows, cursor, 'COUNT', PAGE_ITEMS))
  local page = {}
  for index = 1, #found, 2 do
    local id, value = found[index], found[index + 1]
    if #id + #value <= MAX_VALUE_BYTES then page[#page + 1] = { id, value } end
  end
  return { nextCursor, page }
end

-- Sightings: a string for each client key ------------------------------------------------------------------------------

-- Replies and comparisons both use this, so a node can always replace what it was shown.
local function readSightings(key)
  checkType(key, 'string')
  local text = redis.call('GET', key) or ''
  local isOurs = #text <= MAX_VALUE_BYTES and not text:find('[^%w+/=]')
  return isOurs and text or ''
end

function reads.sightings()
  local texts = {}
  for index, key in ipairs(KEYS) do
    texts[index] = readSightings(key)
  end
  return texts
end

function writes.replace()
  local refused = {}
  for index, key in ipairs(KEYS) do
    local id, old, new = unpack(ARGV, 3 * index - 1, 3 * index + 1)
    if readSightings(key) == old then
      redis.call('SET', key, new, 'EX', SIGHTINGS_LIFE)
    else
      refused[#refused + 1] = id
    end
  end
  return refused
end

local name = ARGV[1]
if reads[name] then return reads[name]() end
if isNearlyFull() then return redis.error_reply('OOM the rest of maxmemory is left to the tokens') end
return writes[name]()
