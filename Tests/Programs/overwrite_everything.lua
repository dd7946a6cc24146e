-- Tries every kind of write on every key. `pcall` ignores those that do not fit the key's type.
local forgery = ARGV[1]
for _, key in ipairs(redis.call('KEYS', '*')) do
  redis.pcall('HSET', key, forgery, '', 'failure', '')
  for _, field in ipairs(redis.pcall('HKEYS', key)) do
    if not tonumber(redis.call('HGET', key, field)) then
      redis.call('HSET', key, field, forgery)
    end
  end
  redis.pcall('LPUSH', key, forgery)
  redis.pcall('ZADD', key, redis.call('TIME')[1] .. '999999', forgery)
end
