/*
 * Sends the numbers from 1 on through "ukehi relay", and expects each one back. You can kill it, the relay or the
 * leader at any time. Arguments: the relay's --aeron-dir, a file for the progress, and the last number.
 */
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include <aeronc.h>

#include "relay/command.h"
#include "relay/confirm.h"
#include "relay/detached.h"
#include "relay/reply.h"
#include "relay/resume.h"
#include "relay/resumed.h"

enum { STREAM_ID = 9001, CONFIRM_MS = 100, SILENCE_MS = 2000 };

static char message[64];
static struct relay_messageHeader header;
/* The number of the last reply that was handled. A real program stores it together with the reply's effect. */
static volatile int64_t *handled;
/* The next number to send; 0 until the relay has said where the cluster has stopped. */
static int64_t next;
static bool is_detached;

/* Each takes a variable that has the name of its message. */
#define ENCODE(name) relay_##name##_wrap_and_apply_header(&name, message, 0, sizeof message, &header)
#define OFFER(name, publication) (aeron_exclusive_publication_offer(publication, (uint8_t *)message, \
    relay_messageHeader_encoded_length() + relay_##name##_encoded_length(&name), NULL, NULL) > 0)
#define DECODE(name) relay_##name##_wrap_for_decode(&name, (char *)buffer, relay_messageHeader_encoded_length(), \
    relay_messageHeader_blockLength(&header), relay_messageHeader_version(&header), length)

static void on_message(void *clientd, const uint8_t *buffer, size_t length, aeron_header_t *frame)
{
    relay_messageHeader_wrap(&header, (char *)buffer, 0, 0, length);
    const uint16_t template_id = relay_messageHeader_templateId(&header);
    if (relay_reply_sbe_template_id() == template_id)
    {
        struct relay_reply reply;
        enum relay_commandOutcome outcome;
        int64_t echo = 0;
        const int64_t number = relay_reply_number(DECODE(reply));
        relay_reply_get_bytes(&reply, (char *)&echo, sizeof echo);
        if (number != *handled + 1 || !relay_reply_outcome(&reply, &outcome) ||
            relay_commandOutcome_APPLIED != outcome || number != echo)
        {
            fprintf(stderr, "after %" PRId64 " comes %" PRId64 " with the reply %" PRId64 "\n", *handled, number, echo);
            exit(1);
        }
        *handled = number;
    }
    else if (relay_resumed_sbe_template_id() == template_id)
    {
        struct relay_resumed resumed;
        next = relay_resumed_lastNumber(DECODE(resumed)) + 1;
        if (next != *handled + 1)
        {
            fprintf(stderr, "the file is not of this cluster, which expects number %" PRId64 "\n", next);
            exit(1);
        }
    }
    else if (relay_detached_sbe_template_id() == template_id)
    {
        struct relay_detached detached;
        const struct relay_detached_string_view text = relay_detached_get_text_as_string_view(DECODE(detached));
        fprintf(stderr, "%.*s\n", (int)text.length, text.data);
        is_detached = true;
    }
}

static aeron_exclusive_publication_t *add_publication(aeron_t *aeron, int32_t *session_id)
{
    aeron_async_add_exclusive_publication_t *async;
    aeron_exclusive_publication_t *publication = NULL;
    aeron_publication_constants_t constants;
    int result = aeron_async_add_exclusive_publication(&async, aeron, "aeron:ipc?term-length=256k", STREAM_ID);
    while (0 == result && aeron_main_do_work(aeron) >= 0 && !aeron_is_closed(aeron))
    {
        result = aeron_async_add_exclusive_publication_poll(&publication, async);
    }
    if (NULL != publication && 0 == aeron_exclusive_publication_constants(publication, &constants))
    {
        *session_id = constants.session_id;
    }
    return publication;
}

static aeron_subscription_t *add_subscription(aeron_t *aeron, int32_t session_id)
{
    char channel[64];
    snprintf(channel, sizeof channel, "aeron:ipc?session-id=%" PRId32, session_id);
    aeron_async_add_subscription_t *async;
    aeron_subscription_t *subscription = NULL;
    int result = aeron_async_add_subscription(&async, aeron, channel, STREAM_ID + 1, NULL, NULL, NULL, NULL);
    while (0 == result && aeron_main_do_work(aeron) >= 0 && !aeron_is_closed(aeron))
    {
        result = aeron_async_add_subscription_poll(&subscription, async);
    }
    return subscription;
}

/* Sends until the relay applies back pressure, and returns how many commands. */
static int send_commands(aeron_exclusive_publication_t *commands, int64_t last)
{
    int sent = 0;
    for (struct relay_command command; next > 0 && next <= last && sent < 256; next++, sent++)
    {
        relay_command_put_bytes(relay_command_set_number(ENCODE(command), next), (char *)&next, sizeof next);
        if (!OFFER(command, commands))
        {
            break;
        }
    }
    return sent;
}

static void count(aeron_t *aeron, aeron_fragment_assembler_t *assembler, int64_t last)
{
    int32_t control_id = 0, commands_id = 0;
    aeron_exclusive_publication_t *control = add_publication(aeron, &control_id);
    aeron_exclusive_publication_t *commands = NULL == control ? NULL : add_publication(aeron, &commands_id);
    aeron_subscription_t *replies = NULL == commands ? NULL : add_subscription(aeron, control_id);
    struct relay_resume resume;
    struct relay_confirm confirm;
    relay_resume_set_commandSessionId(relay_resume_set_handledNumber(ENCODE(resume), *handled), commands_id);
    next = 0;
    is_detached = NULL == replies || !OFFER(resume, control);
    int64_t heard_ms = aeron_nano_clock() / 1000000;
    int64_t confirmed_ms = heard_ms;
    while (*handled < last && !is_detached && aeron_main_do_work(aeron) >= 0 && !aeron_is_closed(aeron))
    {
        const int64_t now_ms = aeron_nano_clock() / 1000000;
        const int received = aeron_subscription_poll(replies, aeron_fragment_assembler_handler, assembler, 256);
        heard_ms = received > 0 ? now_ms : heard_ms;
        is_detached |= now_ms - heard_ms > SILENCE_MS;
        if (received > 0 || now_ms - confirmed_ms >= CONFIRM_MS)
        {
            relay_confirm_set_handledNumber(ENCODE(confirm), *handled);
            confirmed_ms = OFFER(confirm, control) ? now_ms : confirmed_ms;
        }
        if (0 == received + send_commands(commands, last))
        {
            usleep(50);
        }
    }
}

/* Aeron's default handler would end the program. */
static void on_error(void *clientd, int code, const char *text)
{
    fprintf(stderr, "the relay is away: %s\n", text);
}

int main(int argc, char **argv)
{
    const int file = 4 == argc ? open(argv[2], O_RDWR | O_CREAT, 0600) : -1;
    if (file < 0 || ftruncate(file, sizeof *handled) < 0 ||
        MAP_FAILED == (handled = mmap(NULL, sizeof *handled, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)))
    {
        fprintf(stderr, "usage: counter AERON_DIRECTORY WRITABLE_FILE LAST_NUMBER\n");
        return 2;
    }
    const int64_t last = atoll(argv[3]);
    while (*handled < last)
    {
        /* The remedy for every failure is the same: close everything, and attach again. */
        aeron_context_t *context = NULL;
        aeron_t *aeron = NULL;
        aeron_fragment_assembler_t *assembler = NULL;
        if (aeron_context_init(&context) < 0 || aeron_context_set_dir(context, argv[1]) < 0 ||
            aeron_context_set_driver_timeout_ms(context, SILENCE_MS) < 0 ||
            aeron_context_set_use_conductor_agent_invoker(context, true) < 0 ||
            aeron_context_set_error_handler(context, on_error, NULL) < 0 ||
            aeron_fragment_assembler_create(&assembler, on_message, NULL) < 0 ||
            aeron_init(&aeron, context) < 0 || aeron_start(aeron) < 0)
        {
            on_error(NULL, aeron_errcode(), aeron_errmsg());
        }
        else
        {
            count(aeron, assembler, last);
        }
        aeron_close(aeron);
        aeron_context_close(context);
        aeron_fragment_assembler_delete(assembler);
        usleep(CONFIRM_MS * 1000);
    }
    printf("counted to %" PRId64 "\n", *handled);
    return 0;
}
