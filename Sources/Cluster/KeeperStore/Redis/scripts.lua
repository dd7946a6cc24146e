-- All operations on wxkeeper's keys in Redis. ARGV[1] names the script to run.
--
-- KeeperCore's MemoryStore implements the same logic in Swift. This file adds validation, because any Redis client may
-- have written to these keys. Replies and comparisons use the same read functions, so a node can always overwrite the
-- value that it was shown.
--
-- Scripts/Scripts.swift builds the arguments, and Scripts/ScriptReply.swift parses the replies, both by position.
-- UsedCommands.swift scans this file for command names, so write each as a single-quoted literal in its call.

local leaseKey, nodesKey, changesKey = KEYS[1], KEYS[2], KEYS[3]
local ownKey = KEYS[4] -- The record or list that the script works on. A tick has any number of records from here on.
local scriptName, channel = ARGV[1], ARGV[2]

local clock = redis.call('TIME')
local now = clock[1] * 1000 + math.floor(clock[2] / 1000) -- All times are in milliseconds.

local DAY = 86400 * 1000

-- No node exceeds these limits, so anything that does was written by another program and is deleted.
local MAX_NODES = 256
local MAX_CHANGES = 200000
local MAX_NAME_BYTES = 256
local MAX_MEMBER_BYTES = 8192
local MAX_ENTRY_BYTES = 6000 -- HistoryList.maxEntryBytes, encrypted and in base64, with room to spare.
local MAX_FIELD_BYTES = 32768
local MAX_ROSTER_BYTES = 524288
local MAX_RECEIPT_BYTES = 1024
local MAX_REGISTRY_RECORDS = 2000000
local MAX_REGISTRY_RECORD_BYTES = 262144

-- Reading untrusted data ---------------------------------------------------------------------------------------------

-- Parses an integer within the bounds. Anything else becomes zero.
local function integer(text, min, max)
  if #text > 17 or not text:match('^%-?%d+$') then return 0 end
  local number = tonumber(text)
  if not number or number < min or number > max then return 0 end
  return number
end

-- Parses an epoch, beat or version. The bound grows with the clock, so a forged value leaves room for the next one.
local function counter(text)
  return integer(text, 0, 2 ^ 48 + now)
end

-- Formats an integer. By default, Lua would write a large number with an exponent.
local function digits(number)
  return string.format('%.0f', number)
end

-- Whether the key exists with this type. A key of another type is deleted.
local function checkType(key, expected)
  local found = redis.call('TYPE', key).ok
  if found ~= expected and found ~= 'none' then redis.call('UNLINK', key) end
  return found == expected
end

-- Reads these fields of a hash, with '' for a missing field, or returns nil if there is no hash. An oversized
-- field is deleted.
local function readHash(key, names)
  if not checkType(key, 'hash') then return nil end
  local hash = {}
  for index, value in ipairs(redis.call('HMGET', key, unpack(names))) do
    if value and #value > MAX_FIELD_BYTES then
      redis.call('HDEL', key, names[index])
      value = nil
    end
    hash[names[index]] = value or ''
  end
  return hash
end

local function writeHash(key, hash)
  local fields = {}
  for name, value in pairs(hash) do
    table.insert(fields, name)
    table.insert(fields, type(value) == 'number' and digits(value) or value)
  end
  redis.call('HSET', key, unpack(fields))
end

-- Hints only reduce latency, so a denied PUBLISH is not an error.
local function hint()
  redis.pcall('PUBLISH', channel, scriptName)
end

-- The lease and the list of nodes ------------------------------------------------------------------------------------

local function readLease()
  local lease = readHash(leaseKey, { 'epoch', 'beat', 'holder', 'node', 'member' })
  if not lease or counter(lease.epoch) == 0 then return { epoch = 0, beat = 0, holder = '', member = '' } end
  lease.epoch, lease.beat = counter(lease.epoch), counter(lease.beat)
  return lease
end

local function releaseLease()
  writeHash(leaseKey, { holder = '', node = '', address = '', member = '' })
  hint()
end

-- Returns the resulting lease. A new epoch is at least the Unix time in seconds, so that epochs keep increasing after
-- Redis is emptied.
local function renewOrTakeLease(me, expiredEpoch, expiredBeat, highestEpoch)
  local lease = readLease()
  local isExpired = lease.epoch == expiredEpoch and lease.beat == expiredBeat
  if lease.holder == me.holder then
    me.epoch, me.beat = lease.epoch, lease.beat + 1
  elseif isExpired then
    me.epoch, me.beat = math.max(lease.epoch, highestEpoch, math.floor(now / 1000)) + 1, 1
  else
    return lease
  end
  writeHash(leaseKey, me)
  if lease.holder ~= me.holder then hint() end
  return me
end

-- Returns { name, silence, encrypted member, has crashed } for each node, and deletes the nodes not seen for a day.
-- An entry is 'TIME MEMBER', or 'TIME! MEMBER' after `markCrashed`.
local function readNodes()
  if checkType(nodesKey, 'hash') and redis.call('HLEN', nodesKey) > MAX_NODES then redis.call('UNLINK', nodesKey) end
  local nodes, fields = {}, redis.call('HGETALL', nodesKey)
  for index = 1, #fields, 2 do
    local name, entry = fields[index], fields[index + 1]
    local seenAt, crashMark, member
    if #name <= MAX_NAME_BYTES and #entry <= MAX_MEMBER_BYTES then
      seenAt, crashMark, member = entry:match('^(%d+)(!?) (.+)$')
    end
    seenAt = integer(seenAt or '', 0, now + DAY)
    if seenAt ~= 0 then table.insert(nodes, { name, math.max(now - seenAt, 0), member, crashMark == '!' }) end
    if seenAt < now - DAY then redis.call('HDEL', nodesKey, name) end
  end
  return nodes
end

-- The list of changes ------------------------------------------------------------------------------------------------

-- Rounds a score up. Otherwise a cursor would never get past a fractional score.
local function position(score)
  return math.max(math.ceil(tonumber(score or 0) or 0), 0)
end

-- Repairs the list if necessary, and returns the position of its newest change.
local function newestChange()
  if not checkType(changesKey, 'zset') then return 0 end
  if redis.call('ZCARD', changesKey) > MAX_CHANGES then redis.call('UNLINK', changesKey) end
  -- A position is a time in microseconds, and '(' makes a bound exclusive.
  local future = '(' .. digits((now + DAY) * 1000)
  if redis.call('ZCOUNT', changesKey, future, '+inf') > 0 then
    redis.call('ZREMRANGEBYSCORE', changesKey, future, '+inf')
  end
  local newest = redis.call('ZRANGE', changesKey, -1, -1, 'WITHSCORES')
  if newest[1] and #newest[1] > MAX_NAME_BYTES then redis.call('ZREM', changesKey, newest[1]) end
  return position(newest[2])
end

-- Returns the ids of the credentials that changed after a position, and the next cursor.
local function readChanges(after, pageSize)
  local ids, cursor = {}, newestChange()
  if after == '' then return ids, cursor end
  local page = redis.call('ZRANGEBYSCORE', changesKey, '(' .. after, '+inf', 'WITHSCORES', 'LIMIT', 0, pageSize)
  for index = 1, #page, 2 do
    local id = page[index]
    if #id <= MAX_NAME_BYTES then table.insert(ids, id) else redis.call('ZREM', changesKey, id) end
    cursor = position(page[index + 1])
  end
  return ids, cursor
end

-- Records ------------------------------------------------------------------------------------------------------------

-- The `token` field holds the encrypted credential, and `failure` holds the last call's encrypted failure. Records are
-- never deleted, even when their app is removed from the configuration.
local function readRecord(key)
  local record = readHash(key, { 'version', 'token', 'failure', 'call', 'window', 'doubt' })
  if not record then return nil end
  record.version, record.doubt = counter(record.version), integer(record.doubt, 0, 1)
  record.call, record.window = integer(record.call, -2 ^ 52, 2 ^ 52), integer(record.window, 0, DAY)
  return record
end

-- Returns false for a missing record. Redis sends false as null, whereas nil would truncate the enclosing list.
local function recordReply(key)
  local record = readRecord(key)
  if not record then return false end
  return { record.version, record.token, record.failure, record.call, record.window, record.doubt }
end

-- Writes these fields to the credential's record, and notifies the other nodes.
local function update(credentialID, fields)
  writeHash(ownKey, fields)
  -- Positions are based on the clock, so that they keep increasing after Redis is emptied.
  redis.call('ZADD', changesKey, digits(math.max(now * 1000, newestChange() + 1)), credentialID)
  hint()
end

-- The six commands of the protocol (see StoreCommand) ----------------------------------------------------------------

local scripts = {}

function scripts.tick(incarnation, node, address, encryptedHolder, encryptedMember, isLeaving, releasesLease,
                      expiredEpoch, expiredBeat, highestEpoch, cursor, pageSize)
  local me = { holder = incarnation, node = node, address = address, member = encryptedHolder }
  local lease
  if releasesLease == '1' and readLease().holder == incarnation then
    releaseLease()
    lease = readLease()
  else
    lease = renewOrTakeLease(me, tonumber(expiredEpoch), tonumber(expiredBeat), counter(highestEpoch))
  end
  local nodes = readNodes()
  if isLeaving == '1' then
    redis.call('HDEL', nodesKey, node)
  else
    redis.call('HSET', nodesKey, node, digits(now) .. ' ' .. encryptedMember)
  end
  local changes, nextCursor = readChanges(cursor, pageSize)
  local records = {}
  for index = 4, #KEYS do table.insert(records, recordReply(KEYS[index])) end
  return { lease.epoch, lease.beat, lease.holder, lease.member, nodes, changes, nextCursor, records }
end

function scripts.release(node)
  local lease = readLease()
  if lease.holder ~= '' and lease.node == node then releaseLease() end
  return false
end

-- expectedVersion is '' if the sender saw no record.
function scripts.begin(credentialID, callID, window, expectedVersion, expectedCall, holder, epoch, isInDoubt)
  local lease, record = readLease(), readRecord(ownKey)
  local isHolder = lease.holder == holder and lease.epoch == tonumber(epoch)
  local isAsExpected = expectedVersion == ''
  if record then
    isAsExpected = record.version == tonumber(expectedVersion) and record.call == tonumber(expectedCall)
  end
  if isHolder and isAsExpected then
    local fields = { call = callID, window = window }
    if isInDoubt == '1' then fields.doubt = 1 end
    update(credentialID, fields)
  end
  return recordReply(ownKey)
end

function scripts.store(credentialID, callID, version, credential, fingerprint)
  local record = readRecord(ownKey)
  -- Rule 5: store only under the open call.
  if record and record.call == tonumber(callID) then
    update(credentialID, {
      version = version, token = credential, fingerprint = fingerprint,
      failure = '', call = 0, window = 0, doubt = 0,
    })
  elseif record and record.version ~= tonumber(version) then -- The same version is a retry after a lost reply.
    update(credentialID, { doubt = 1 })
  end
  return recordReply(ownKey)
end

function scripts.finish(credentialID, callID)
  local record = readRecord(ownKey)
  if record and record.call == tonumber(callID) then update(credentialID, { call = 0, window = 0 }) end
  return recordReply(ownKey)
end

function scripts.put(credentialID, version, credential, fingerprint, lastFailure, expectedVersion,
                     placeholderID, window, isInDoubt)
  local record = readRecord(ownKey)
  if (record and record.version or 0) == tonumber(expectedVersion) then
    local fields = { version = version, token = credential, fingerprint = fingerprint, failure = lastFailure }
    if not record then fields.call, fields.window = placeholderID, window end
    if isInDoubt == '1' then fields.doubt = 1 end
    update(credentialID, fields)
  end
  return recordReply(ownKey)
end

-- Outside the protocol -----------------------------------------------------------------------------------------------

-- Rewrites an open call, because WAIT only covers the writes made on its own connection.
function scripts.confirm(callID)
  local record = readRecord(ownKey)
  if not record or record.call ~= tonumber(callID) then return 0 end
  writeHash(ownKey, { call = callID })
  return 1
end

scripts.listNodes = readNodes

function scripts.append(entry, capacity)
  checkType(ownKey, 'list')
  redis.call('LPUSH', ownKey, entry)
  redis.call('LTRIM', ownKey, 0, capacity - 1)
  return false
end

function scripts.history(limit)
  local entries = {}
  checkType(ownKey, 'list')
  for index, entry in ipairs(redis.call('LRANGE', ownKey, 0, limit - 1)) do
    if #entry <= MAX_ENTRY_BYTES then table.insert(entries, entry) else redis.call('LSET', ownKey, index - 1, '') end
  end
  return entries
end

-- Mirrors. `ownKey` is a hash with a receipt for each mirror key: the SHA-1 of the value that we wrote, and the app.

local function hasReceipt(key, value, app)
  return redis.call('HGET', ownKey, key) == redis.sha1hex(value) .. ' ' .. app
end

-- The expiry and the TTL are recomputed for each comparison, so they only need to match within a tolerance.
local function isMirrored(key, expected, ttl, app)
  local found = redis.pcall('GET', key) -- A key of another type gives an error, which is a table.
  if type(found) ~= 'string' or not hasReceipt(key, found, app) then return false end
  local expiry = integer(expected, 1, 2 ^ 40)
  local isSame = found == expected or (expiry ~= 0 and math.abs(integer(found, 1, 2 ^ 40) - expiry) <= 1)
  if not isSame then return false end
  local left = redis.call('PTTL', key)
  return left >= 0 and math.abs(left - ttl) <= 2000
end

-- Takes a value, a TTL and an app for each mirror key. Returns one digit per key: 1 if it is up to date, otherwise 0.
function scripts.compare(...)
  checkType(ownKey, 'hash')
  local expected, marks = { ... }, {}
  for index = 1, #KEYS - 4 do
    local value, ttl, app = unpack(expected, 3 * index - 2, 3 * index)
    marks[index] = isMirrored(KEYS[index + 4], value, tonumber(ttl), app) and '1' or '0'
  end
  return table.concat(marks)
end

-- Returns the next cursor, and { key, app } for a page of receipts.
function scripts.listMirrors(cursor)
  if not checkType(ownKey, 'hash') then return { '0', {} } end
  local nextCursor, fields = unpack(redis.call('HSCAN', ownKey, cursor, 'COUNT', 200))
  local mirrors = {}
  for index = 1, #fields, 2 do
    local key, receipt = fields[index], fields[index + 1]
    local app = #key + #receipt <= MAX_RECEIPT_BYTES and receipt:match('^%x+ ([!-~]+)$')
    if app then table.insert(mirrors, { key, app }) else redis.call('HDEL', ownKey, key) end
  end
  return { nextCursor, mirrors }
end

-- Deletes a receipt, and also its key unless another program has overwritten that.
function scripts.withdrawMirror(app)
  local key = KEYS[5]
  local found = redis.pcall('GET', key)
  if type(found) == 'string' and hasReceipt(key, found, app) then redis.call('UNLINK', key) end
  redis.call('HDEL', ownKey, key)
  return false
end

-- The list through which nodes share apps and clients (see RegistryLog) ----------------------------------------------

local PAGE_RECORDS, PAGE_BYTES = 500, 1048576

-- Identifies an encrypted record by its first bytes, which are a random nonce. Only letters and digits are kept,
-- because other characters might not reach the node unchanged.
local function mark(record)
  return (record:sub(1, 24):gsub('%W', ''))
end

-- The length of the list, and whether it still begins with the records that the node has read.
local function checkRegistry(seenLength, seenMark)
  checkType(ownKey, 'list')
  if redis.call('LLEN', ownKey) > MAX_REGISTRY_RECORDS then redis.call('UNLINK', ownKey) end
  local length = redis.call('LLEN', ownKey)
  if seenLength == 0 then return length, true end

  local last = redis.call('LRANGE', ownKey, seenLength - 1, seenLength - 1)[1]
  return length, last ~= nil and mark(last) == seenMark
end

-- Returns the index of the first record, the length of the list, the mark of the last record, and the records.
function scripts.readRegistry(seenLength, seenMark)
  local length, isContinuation = checkRegistry(tonumber(seenLength), seenMark)
  local start, lastMark = 0, ''
  if isContinuation then start, lastMark = tonumber(seenLength), seenMark end

  local records, bytes = {}, 0
  for _, record in ipairs(redis.call('LRANGE', ownKey, start, start + PAGE_RECORDS - 1)) do
    table.insert(records, #record <= MAX_REGISTRY_RECORD_BYTES and record or '')
    lastMark = mark(record)
    bytes = bytes + #records[#records]
    if bytes >= PAGE_BYTES then break end
  end
  return { start, length, lastMark, records }
end

function scripts.appendToRegistry(seenLength, seenMark, isReplacing, ...)
  local length, isContinuation = checkRegistry(tonumber(seenLength), seenMark)
  if not isContinuation or length ~= tonumber(seenLength) then return 0 end

  redis.call('RPUSH', ownKey, ...)
  if isReplacing == '1' then redis.call('LTRIM', ownKey, length, -1) end
  return 1
end

-- Members (see RosterStore) ------------------------------------------------------------------------------------------

local function readRoster()
  local roster = checkType(ownKey, 'string') and redis.call('GET', ownKey) or ''
  return #roster <= MAX_ROSTER_BYTES and roster or ''
end

function scripts.readRoster()
  local roster = readRoster()
  return { roster, mark(roster) }
end

function scripts.replaceRoster(seenMark, roster)
  if mark(readRoster()) ~= seenMark then return 0 end
  redis.call('SET', ownKey, roster)
  return 1
end

-- A node that shuts down deletes its entry, so an entry that outlives its process means a crash.
function scripts.markCrashed(node)
  local entry = checkType(nodesKey, 'hash') and redis.call('HGET', nodesKey, node)
  if entry then redis.call('HSET', nodesKey, node, (entry:gsub('^(%d+) ', '%1! '))) end
  return false
end

function scripts.deleteHeartbeat(node)
  return redis.call('HDEL', nodesKey, node)
end

-- The server ---------------------------------------------------------------------------------------------------------

-- Returns the output of INFO, or '' if it is denied.
function scripts.info(...)
  local text = redis.pcall('INFO', ...)
  return type(text) == 'string' and text or ''
end

-- Returns the hex digits after a field's name, or '' if the field is missing or `text` is an error.
local function field(text, name)
  local start = type(text) == 'string' and text:find(name, 1, true)
  return start and text:match('^%x+', start + #name) or ''
end

-- In a Redis Cluster, our slot can move away, lose writes, and return to a server whose ids have not changed. The
-- server's epoch does change then, so it is part of the id.
local function replicationID()
  local id = field(scripts.info('replication'), 'master_replid:')
  if field(scripts.info('cluster'), 'cluster_enabled:') ~= '1' then return id end
  local epoch = field(redis.pcall('CLUSTER', 'INFO'), 'cluster_my_epoch:')
  if epoch == '' then return '' end
  return id .. ' ' .. epoch
end

-- Every reply identifies the server that ran the script, so a proxy cannot hide a failover (rule 4).
local result = scripts[scriptName](unpack(ARGV, 3))
return { now, field(scripts.info('server'), 'run_id:'), replicationID(), result }
