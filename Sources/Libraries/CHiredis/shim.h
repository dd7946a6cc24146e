#pragma once
#include <hiredis/hiredis.h>

// `chiredis_reader_create` returns a reader that rejects huge arrays, because hiredis allocates the declared number of
// elements up front. The way to set a limit depends on the hiredis version.

/// The maximum array length. Our replies contain a few hundred elements.
enum { chiredis_max_array_length = 1 << 16 };

#if defined(REDIS_READER_MAX_ARRAY_ELEMENTS)
static inline redisReader *chiredis_reader_create(void) {
    redisReader *reader = redisReaderCreate();
    if (reader) reader->maxelements = chiredis_max_array_length;
    return reader;
}
#elif HIREDIS_MAJOR == 0
// hiredis 0.14 has no such setting, but lets us replace the functions that build a reply. Ours check the length of an
// array, and otherwise call the original functions, which we keep in `privdata`.

static inline const redisReplyObjectFunctions *chiredis_original(const redisReadTask *task) {
    return (const redisReplyObjectFunctions *)task->privdata;
}

static inline void *chiredis_string(const redisReadTask *task, char *bytes, size_t length) {
    return chiredis_original(task)->createString(task, bytes, length);
}

/// hiredis treats NULL as an allocation failure and reports a reader error.
static inline void *chiredis_array(const redisReadTask *task, int count) {
    if (count > chiredis_max_array_length) return NULL;
    return chiredis_original(task)->createArray(task, count);
}

static inline void *chiredis_integer(const redisReadTask *task, long long value) {
    return chiredis_original(task)->createInteger(task, value);
}

static inline void *chiredis_nil(const redisReadTask *task) {
    return chiredis_original(task)->createNil(task);
}

static inline redisReader *chiredis_reader_create(void) {
    static redisReplyObjectFunctions limited = {
        .createString = chiredis_string,
        .createArray = chiredis_array,
        .createInteger = chiredis_integer,
        .createNil = chiredis_nil,
        .freeObject = freeReplyObject,
    };
    redisReader *reader = redisReaderCreate();
    if (reader) {
        reader->privdata = reader->fn;
        reader->fn = &limited;
    }
    return reader;
}
#else
// Newer versions that lack the setting are not limited.
static inline redisReader *chiredis_reader_create(void) {
    return redisReaderCreate();
}
#endif
