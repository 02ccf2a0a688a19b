package io.ukehi.internal.http;

import io.ukehi.internal.bounded.RateLimit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends backups: {@code POST /admin/backup?index=N}. As long as there is no snapshot at the index, the code is 202, and
 * the client repeats the request with the index that it was told.
 * <p>
 * A member sends one backup at a time, since a snapshot that is being sent stays on the disk.
 */
final class Backups
{
    static final String NAME = "backup";

    private static final int PIECE_LENGTH = 256 * 1024;

    private final ServedMember member;
    private final AtomicBoolean isSending = new AtomicBoolean();

    Backups(final ServedMember member)
    {
        this.member = member;
    }

    Answer answer(final Map<String, String> parameters) throws InterruptedException
    {
        final String index = parameters.getOrDefault("index", "0");
        if (!index.matches("[0-9]{1,18}"))
        {
            return Answer.text(Answer.BAD_REQUEST, "index must be the index of a log entry");
        }
        if (!isSending.compareAndSet(false, true))
        {
            return Answer.text(Answer.CONFLICT, "this member is sending another backup: try again later");
        }
        Answer answer = null;
        try
        {
            answer = answer(member.backUp(Long.parseLong(index)));
            return answer;
        }
        finally
        {
            if (null == answer || Answer.OK != answer.code())
            {
                isSending.set(false);
            }
        }
    }

    private Answer answer(final ServedMember.Backup backup)
    {
        if (null != backup.refusal())
        {
            return Answer.text(Answer.CONFLICT, backup.refusal());
        }
        return null == backup.content() ?
            Answer.json(Answer.ACCEPTED, Map.of("index", backup.index(), "isTaken", backup.isTaken())) :
            new Answer(Answer.OK, "application/octet-stream", backup.length(), new Content(backup));
    }

    /**
     * The body of a backup. It is sent no faster than the member allows, so that the disk and the network stay free for
     * the log.
     */
    private final class Content implements Answer.Body
    {
        private final InputStream content;
        private final RateLimit rate;

        Content(final ServedMember.Backup backup)
        {
            content = backup.content();
            rate = new RateLimit(backup.bytesPerSecond(), 2 * PIECE_LENGTH);
        }

        @Override
        public void writeTo(final OutputStream out, final Runnable progress) throws IOException
        {
            final byte[] piece = new byte[PIECE_LENGTH];
            rate.begin(System.nanoTime());
            for (int count = content.read(piece); count >= 0; count = content.read(piece))
            {
                while (rate.allowance(System.nanoTime()) < 1 && !Thread.currentThread().isInterrupted())
                {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
                }
                progress.run();
                out.write(piece, 0, count);
                rate.use(count);
            }
        }

        @Override
        public void close() throws IOException
        {
            isSending.set(false);
            content.close();
        }
    }
}
