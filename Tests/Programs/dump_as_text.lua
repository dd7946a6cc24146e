-- Returns the names and the dumps of all keys, reduced to letters, digits, `/` and `-`.
local all = ''
for _, key in ipairs(redis.call('KEYS', '*')) do
  all = all .. key .. redis.call('DUMP', key)
end
return (all:gsub('[^%w/-]', ''))
