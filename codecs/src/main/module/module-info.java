/**
 * The messages between clients, members and logs.
 * Only {@code relay}, and the enumerations of {@code client}, are API.
 */
module io.ukehi.codecs
{
    requires transitive org.agrona;

    exports io.ukehi.codecs.client;
    exports io.ukehi.codecs.relay;
    exports io.ukehi.codecs.entry to io.ukehi;
    exports io.ukehi.codecs.peer to io.ukehi;
}
