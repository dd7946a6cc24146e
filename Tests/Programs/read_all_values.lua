-- Returns the values of all keys.
local reads = { string = { 'GET' }, hash = { 'HVALS' }, list = { 'LRANGE', 0, -1 }, zset = { 'ZRANGE', 0, -1 } }
local values = {}
for _, key in ipairs(redis.call('KEYS', '*')) do
  local read = reads[redis.call('TYPE', key).ok]
  table.insert(values, redis.call(read[1], key, unpack(read, 2)))
end
return values
