/*
 * The network of far-apart.sh: carries IPv4 packets with delay, loss and a limited rate. Many kernels lack netem.
 *
 *   far-network NAME HOSTS
 *
 * It makes the devices NAME1, NAME2 and so on, which the trial moves into its hosts. Device N gets the packets for the
 * address that ends with N. Each line of the input replaces the settings, and its end ends the program:
 *
 *   DELAY_MS  LOST_OF_A_MILLION  MBIT_OF_EACH_HOST (0: no limit)  HOST_THAT_SENDS_NOTHING (0: none)
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define MS 1000000LL
#define SECOND (1000 * MS)
/* A packet that would wait longer for its host's line is lost, as in a full router. */
#define MAX_QUEUE_NS (20 * MS)

enum { MAX_HOSTS = 9, MTU = 1500, IP_HEADER = 20, ETHERNET_OVERHEAD = 38, BATCH = 64 };

struct packet { struct packet *next; long long due_ns; int length; unsigned char bytes[]; };
/* What a host has sent and has not arrived yet, in order, and when its line is free again. */
struct line { struct packet *first, *last; long long free_ns; };

/* By host. The input has the place 0. */
static struct pollfd files[MAX_HOSTS + 1];
static struct line lines[MAX_HOSTS + 1];
static int hosts, delay_ms, loss, mbit, cut_host;

static long long now_ns(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static void hold(const int from, const unsigned char *bytes, const int length)
{
    struct line *line = &lines[from];
    const long long now = now_ns(), begin_ns = line->free_ns > now ? line->free_ns : now;
    if (begin_ns - now > MAX_QUEUE_NS)
    {
        return;
    }
    line->free_ns = begin_ns + (0 == mbit ? 0 : (length + ETHERNET_OVERHEAD) * 8000LL / mbit);
    if (from == cut_host || random() % 1000000 < loss)
    {
        return;
    }
    struct packet *packet = malloc(sizeof *packet + length);
    if (NULL == packet)
    {
        err(1, "malloc");
    }
    *packet = (struct packet){NULL, line->free_ns + delay_ms * MS, length};
    memcpy(packet->bytes, bytes, length);
    *(NULL == line->first ? &line->first : &line->last->next) = packet;
    line->last = packet;
}

static void take(const int from)
{
    unsigned char bytes[MTU];
    for (int i = 0, length; i < BATCH && (length = read(files[from].fd, bytes, MTU)) >= IP_HEADER; i++)
    {
        const int version = bytes[0] >> 4, to = bytes[IP_HEADER - 1];
        if (4 == version && to >= 1 && to <= hosts)
        {
            hold(from, bytes, length);
        }
    }
}

/* Returns the time until the host's next packet is due. */
static long long deliver(const int from)
{
    struct line *line = &lines[from];
    const long long now = now_ns();
    for (int i = 0; i < BATCH && NULL != line->first && line->first->due_ns <= now; i++)
    {
        struct packet *packet = line->first;
        line->first = packet->next;
        if (write(files[packet->bytes[IP_HEADER - 1]].fd, packet->bytes, packet->length) < 0)
        {
            warn("a host takes no packet");
        }
        free(packet);
    }
    return NULL == line->first ? SECOND : line->first->due_ns > now ? line->first->due_ns - now : 0;
}

int main(const int argc, char **argv)
{
    hosts = 3 == argc ? atoi(argv[2]) : 0;
    if (hosts < 1 || hosts > MAX_HOSTS)
    {
        errx(2, "arguments: NAME HOSTS, with 1 to %d hosts", MAX_HOSTS);
    }
    files[0] = (struct pollfd){.fd = STDIN_FILENO, .events = POLLIN};
    /* Otherwise a line could wait in the buffer, where poll does not see it. */
    setbuf(stdin, NULL);
    for (int host = 1; host <= hosts; host++)
    {
        struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
        snprintf(device.ifr_name, IFNAMSIZ, "%.12s%c", argv[1], '0' + host);
        files[host] = (struct pollfd){.fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK), .events = POLLIN};
        if (files[host].fd < 0 || ioctl(files[host].fd, TUNSETIFF, &device) < 0)
        {
            err(1, "cannot make the device %s with /dev/net/tun", device.ifr_name);
        }
    }
    for (char text[80];;)
    {
        long long wait_ns = SECOND;
        for (int host = 1; host <= hosts; host++)
        {
            if (files[host].revents & POLLIN)
            {
                take(host);
            }
            const long long due_ns = deliver(host);
            wait_ns = due_ns < wait_ns ? due_ns : wait_ns;
        }
        ppoll(files, hosts + 1, &(struct timespec){wait_ns / SECOND, wait_ns % SECOND}, NULL);
        if (0 != files[0].revents)
        {
            if (NULL == fgets(text, sizeof text, stdin))
            {
                return 0;
            }
            if (4 != sscanf(text, "%d %d %d %d", &delay_ms, &loss, &mbit, &cut_host))
            {
                errx(2, "a line of settings has four numbers: %s", text);
            }
        }
    }
}
