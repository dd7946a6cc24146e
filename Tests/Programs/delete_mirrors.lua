-- Deletes every key that does not have wxkeeper's prefix.
for _, key in ipairs(redis.call('KEYS', '*')) do
  if not key:find('^wxkeeper:') then
    redis.call('DEL', key)
  end
end
