#pragma once
#include <hiredis/hiredis.h>

/// Most elements of one array: hiredis makes room for as many as a reply announces, before any of them has come.
/// Ours have some hundreds.
enum { chiredis_longest_array = 1 << 16 };

#if defined(REDIS_READER_MAX_ARRAY_ELEMENTS)
static inline redisReader *chiredis_reader_create(void) {
    redisReader *reader = redisReaderCreate();
    if (reader) reader->maxelements = chiredis_longest_array;
    return reader;
}
#elif HIREDIS_MAJOR == 0
// 0.14 has no such limit, but lets others make its arrays. Its own functions are found through `privdata`.

static inline const redisReplyObjectFunctions *chiredis_own(const redisReadTask *task) {
    return (const redisReplyObjectFunctions *)task->privdata;
}

static inline void *chiredis_string(const redisReadTask *task, char *bytes, size_t length) {
    return chiredis_own(task)->createString(task, bytes, length);
}

/// Null means that memory has run out: the reader fails and says so.
static inline void *chiredis_array(const redisReadTask *task, int count) {
    return count > chiredis_longest_array ? NULL : chiredis_own(task)->createArray(task, count);
}

static inline void *chiredis_integer(const redisReadTask *task, long long value) {
    return chiredis_own(task)->createInteger(task, value);
}

static inline void *chiredis_nil(const redisReadTask *task) { return chiredis_own(task)->createNil(task); }

static inline redisReader *chiredis_reader_create(void) {
    static redisReplyObjectFunctions limited = {
        chiredis_string, chiredis_array, chiredis_integer, chiredis_nil, freeReplyObject};
    redisReader *reader = redisReaderCreate();
    if (reader) {
        reader->privdata = reader->fn;
        reader->fn = &limited;
    }
    return reader;
}
#else
static inline redisReader *chiredis_reader_create(void) { return redisReaderCreate(); }
#endif
