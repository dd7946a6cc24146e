-- Reads and replaces the values of a hash, a list or a sorted set, a few at a time. See RedisSweep.swift.

local key, scriptName = KEYS[1], ARGV[1]
local keyType = redis.call('TYPE', key).ok

local PAGE_SIZE = 16
local MAX_VALUE_BYTES = 512 * 1024 -- No node writes more.
local END = '0'

local scripts = {}

-- Returns the next cursor, and { name, value } pairs. The name is a field of a hash, or an index of a list.
function scripts.read(cursor)
  local page = {}
  local function add(name, value)
    if #name + #value <= MAX_VALUE_BYTES then table.insert(page, { name, value }) end
  end

  if keyType == 'hash' then
    local nextCursor, found = unpack(redis.call('HSCAN', key, cursor, 'COUNT', PAGE_SIZE))
    for index = 1, #found, 2 do add(found[index], found[index + 1]) end
    return { nextCursor, page }
  end

  -- Lists are trimmed at their end and sorted sets at their start. Count from the other side, so nothing is skipped.
  local values = {}
  if keyType == 'list' then values = redis.call('LRANGE', key, cursor, cursor + PAGE_SIZE - 1) end
  if keyType == 'zset' then values = redis.call('ZRANGE', key, -cursor - PAGE_SIZE, -cursor - 1) end
  for index, value in ipairs(values) do add(tostring(cursor + index - 1), value) end
  return { #values == PAGE_SIZE and tostring(cursor + PAGE_SIZE) or END, page }
end

local function compareAndSet(name, old, new)
  if keyType == 'hash' then
    if redis.call('HGET', key, name) == old then redis.call('HSET', key, name, new) end
  elseif keyType == 'list' then
    if redis.call('LRANGE', key, name, name)[1] == old then redis.call('LSET', key, name, new) end
  elseif keyType == 'zset' then
    local score = redis.call('ZSCORE', key, old)
    if not score then return end
    redis.call('ZADD', key, score, new)
    redis.call('ZREM', key, old)
  end
end

-- Takes a name, the old value and the new value for each entry.
function scripts.replace()
  for index = 2, #ARGV, 3 do compareAndSet(unpack(ARGV, index, index + 2)) end
  return {}
end

return scripts[scriptName](ARGV[2])
