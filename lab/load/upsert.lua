-- The requests of package load: upserts of one row, or of several by /batch.
-- Arguments: write, rows, bytes of a value, keys, exponent, seed, rate, connections.

local ffi = require("ffi")
local threads = {}

function setup(thread) table.insert(threads, thread) end

function init(args)
  write, rows, bytes = args[1], tonumber(args[2]), tonumber(args[3])
  keys, exponent, rate = tonumber(args[4]), tonumber(args[5]), tonumber(args[7])
  connections = tonumber(args[8])
  math.randomseed(tonumber(args[6]))
  local head = "Host: " .. wrk.host .. ":" .. wrk.port .. "\r\nContent-Length: "
  tail = " HTTP/1.1\r\n" .. head
  statuses = {} -- number of batch lines with each status
  absent = 0
  if rows > 1 then
    request, response = batch, count_statuses
  elseif write == "write-users" then
    request = write_user
  elseif write == "read-users" then
    request, response = read_user, count_absent
  elseif write == "put" then
    request = put
  elseif write == "mixed" then
    request = function() return math.random(2) == 1 and put() or incr() end
  else
    request = incr
  end
  if rate > 0 then delay = pace end
end

-- pgbench's random_zipfian for exponents above 1: rejection after Devroye, Non-Uniform
-- Random Variate Generation, 1986, page 551. With the exponent 0, all keys are equally likely.
local function zipf()
  local random, pow, floor = math.random, math.pow, math.floor
  if exponent == 0 then return string.format("%d", random(keys)) end
  local s = exponent - 1
  local b = pow(2, s)
  while true do
    local x = floor(pow(1 - random(), -1 / s))
    local t = pow(1 + 1 / x, s)
    if x <= keys and random() * x * (t - 1) / (b - 1) <= t / b then
      return string.format("%d", x)
    end
  end
end

local alphabet = "abcdefghijklmnopqrstuvwxyz0123456789"

-- value is JSON: a number, or a string of the wanted size with its quotes.
local function value()
  local number = string.format("%d", math.random(0, 999999999))
  if bytes == 0 then return number end
  local filler = string.rep(alphabet, math.ceil(bytes / #alphabet))
  return '"' .. string.sub(number .. filler, 1, math.max(bytes - 2, 0)) .. '"'
end

function put()
  local body = value()
  return "PUT /profile/" .. zipf() .. tail .. #body .. "\r\n\r\n" .. body
end

function incr()
  return "POST /counter/" .. zipf() .. "/incr" .. tail .. "0\r\n\r\n"
end

function batch()
  local lines = {}
  for i = 1, rows do
    if write == "put" or write == "mixed" and i % 2 == 0 then
      lines[i] = '{"op":"profile.put","key":"' .. zipf() .. '","value":' .. value() .. "}\n"
    else
      lines[i] = '{"op":"counter.incr","key":"' .. zipf() .. '","by":1}\n'
    end
  end
  local body = table.concat(lines)
  return "POST /batch" .. tail .. #body .. "\r\n\r\n" .. body
end

-- count_statuses counts the lines of a batch's response by status.
function count_statuses(status, _, body)
  if status ~= 200 then return end
  for s in string.gmatch(body, '"status":(%d+)') do
    statuses[s] = (statuses[s] or 0) + 1
  end
end

ffi.cdef [[
  typedef struct { long seconds, microseconds; } pangea_time;
  int gettimeofday(pangea_time *now, void *zone);
]]
local clock, due = ffi.new("pangea_time"), nil

-- pace is how many milliseconds a connection waits before its next request.
function pace()
  ffi.C.gettimeofday(clock, nil)
  local now = tonumber(clock.seconds) * 1000 + tonumber(clock.microseconds) / 1000
  due = (due or now) + 1000 / rate
  return math.max(0, math.floor(due - now))
end

-- bisect returns the lowest number between 0 and high from which on reached is true.
local function bisect(high, reached)
  local low = 0
  for _ = 1, 20 do
    local middle = (low + high) / 2
    if reached(middle) then high = middle else low = middle end
  end
  return high
end

-- quantile returns a quantile of the latencies of real requests in nanoseconds, as pgbench's log has them.
-- Against coordinated omission, wrk adds the samples t - gap, t - 2 gap and so on, while they exceed gap, for a request
-- that took t; gap is the mean interval of a connection's requests. So for x >= gap, each request that took longer
-- than x has exactly one sample between x and x + gap.
local function quantile(q, summary, latency)
  local each = math.floor(summary.requests / threads[1]:get("connections"))
  if each == 0 then return 1000 * latency:percentile(100 * q) end
  local gap, longest = math.floor(summary.duration / each), latency.max
  local function share(x)
    return x >= longest and 100 or bisect(100, function(p) return latency:percentile(p) > x end)
  end
  local slower = (1 - q) * share(2 * gap)
  return 1000 * bisect(longest, function(x) return share(math.max(x, gap) + gap) - share(x) <= slower end)
end

-- done prints the one line that the package reads. wrk runs a single thread.
function done(summary, latency)
  io.flush() -- This is wrk's first output. It tells the package that the load has ended; the quantiles can take seconds.
  local errors = summary.errors
  local writes, kinds = summary.requests - errors.status, {}
  for _, kind in ipairs({ "connect", "read", "write", "status", "timeout" }) do
    if errors[kind] > 0 then table.insert(kinds, string.format('"%s":%d', kind, errors[kind])) end
  end
  if threads[1]:get("rows") > 1 then
    writes = 0
    for status, lines in pairs(threads[1]:get("statuses")) do
      if status == "200" then
        writes = lines
      else
        table.insert(kinds, string.format('"%s":%d', status, lines))
      end
    end
  end
  local reads, absent = 0, threads[1]:get("absent")
  if threads[1]:get("write") == "read-users" then reads, writes = writes - absent, 0 end
  if absent > 0 then table.insert(kinds, string.format('"absent":%d', absent)) end
  print(string.format('{"elapsed_ns":%d,"requests":%d,"writes":%d,"reads":%d,"errors":{%s},"p50_ns":%d,"p99_ns":%d}',
    summary.duration * 1000, summary.requests, writes, reads, table.concat(kinds, ","),
    quantile(0.5, summary, latency), quantile(0.99, summary, latency)))
end
