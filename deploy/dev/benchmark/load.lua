-- The script for wrk that speed.py runs. It sends one request repeatedly, with the headers of an SDK and a new
-- traceparent each time, and prints the server's CPU time per response and the latency. It fails if any request fails.
--
-- The environment describes the request: TARGET, BODY (empty for a GET), HEADER (one more, or empty) and EXPECTED
-- (text that only a successful response contains). SERVER_PID is the process to measure.

local target = os.getenv("TARGET")
local body = os.getenv("BODY")
local header = os.getenv("HEADER")
local expected = os.getenv("EXPECTED")

-- Opening the connections does not count towards the CPU time.
local warm_up_microseconds = 250000

local ffi = require("ffi")
ffi.cdef([[
    struct timespec { long seconds; long nanoseconds; };
    int clock_gettime(int clock, struct timespec *time);
    int clock_getcpuclockid(int pid, int *clock);
]])

local function microseconds(clock)
    local time = ffi.new("struct timespec")
    assert(ffi.C.clock_gettime(clock, time) == 0, "cannot read a clock")
    return tonumber(time.seconds) * 1e6 + tonumber(time.nanoseconds) / 1e3
end

local function wall_time()
    local CLOCK_MONOTONIC = 1
    return microseconds(CLOCK_MONOTONIC)
end

-- The user and system time of all the server's threads.
local function server_cpu_time()
    local clock = ffi.new("int[1]")
    assert(ffi.C.clock_getcpuclockid(tonumber(os.getenv("SERVER_PID")), clock) == 0, "the server has ended")
    return microseconds(clock[0])
end

-- The code below runs in wrk's one worker thread. `done` reads these three global variables from there.

cpu_time_after_warm_up = nil
responses_after_warm_up = 0
first_failure = nil

local warm_up_end = wall_time() + warm_up_microseconds
local sent = 0
local before_trace, after_trace

function init()
    local method = "GET"
    local headers = {
        "Host: " .. wrk.host .. ":" .. wrk.port,
        "User-Agent: Apache-HttpClient/4.5.13 (Java/17.0.15)",
        "Accept: application/json, */*",
        "Accept-Encoding: gzip,deflate",
    }
    if header ~= "" then
        table.insert(headers, header)
    end
    if body ~= "" then
        method = "POST"
        table.insert(headers, "Content-Type: application/json; charset=UTF-8")
        table.insert(headers, "Content-Length: " .. #body)
    end

    before_trace = method .. " " .. target .. " HTTP/1.1\r\n" .. table.concat(headers, "\r\n") .. "\r\n"
    after_trace = "\r\n\r\n" .. body
end

function request()
    sent = sent + 1
    return string.format("%straceparent: 00-%032x-%016x-01%s", before_trace, sent, sent, after_trace)
end

function response(status, _, answer)
    -- The status alone is not enough, because WeChat's paths report errors with HTTP 200.
    local is_success = status == 200 and answer:find(expected, 1, true)
    if not is_success and not first_failure then
        first_failure = "HTTP " .. status .. " " .. answer
    end

    if cpu_time_after_warm_up then
        responses_after_warm_up = responses_after_warm_up + 1
    elseif wall_time() >= warm_up_end then
        cpu_time_after_warm_up = server_cpu_time()
    end
end

-- The code below runs in wrk's main thread.

local worker

function setup(thread)
    worker = thread
end

local function fail(reason)
    io.stderr:write(reason, "\n")
    os.exit(1)
end

function done(summary, latency)
    local failure = worker:get("first_failure")
    if failure then
        fail("wrong response: " .. failure)
    end
    for kind, count in pairs(summary.errors) do
        if count > 0 then
            fail(count .. " " .. kind .. " errors")
        end
    end

    local responses = worker:get("responses_after_warm_up")
    if responses == 0 then
        fail("no request was answered")
    end
    local cpu_time = server_cpu_time() - worker:get("cpu_time_after_warm_up")
    print(string.format(
        '{"responses": %d, "cpu_microseconds": %f, "p50_milliseconds": %f, "p99_milliseconds": %f}',
        summary.requests,
        cpu_time / responses,
        latency:percentile(50) / 1000,
        latency:percentile(99) / 1000
    ))
end
