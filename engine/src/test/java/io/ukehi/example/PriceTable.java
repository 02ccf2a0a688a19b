package io.ukehi.example;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvWatch;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.push.Position;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** The prices in the key-value store as a table of a database, which can be searched by price. */
public class PriceTable implements KvWatchListener
{
    private final Connection connection;
    private boolean isCopyDue;
    private volatile boolean isStopped;

    public PriceTable(final Connection connection) throws SQLException
    {
        this.connection = connection;
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement())
        {
            statement.execute("CREATE TABLE IF NOT EXISTS price (item VARCHAR PRIMARY KEY, cents BIGINT NOT NULL)");
            statement.execute("CREATE TABLE IF NOT EXISTS watched (id INT PRIMARY KEY, stored VARCHAR NOT NULL)");
        }
        connection.commit();
    }

    /** Follows the cluster until it is stopped. After any exception, begin again with a new connection. */
    public void follow(final ClientContext context) throws SQLException
    {
        try (UkehiClient client = UkehiClient.connect(context))
        {
            final KvClient store = new KvClient(client);
            while (!isStopped)
            {
                Position stored = storedPosition();
                try (KvWatch watch = store.watchPrefix("", null == stored || isCopyDue ? copy(store) : stored, this))
                {
                    while (!isStopped && !isCopyDue)
                    {
                        if (!watch.position().equals(stored))
                        {
                            // One transaction has the changes and how far they go, so none is lost or comes twice.
                            stored = watch.position();
                            update("MERGE INTO watched KEY (id) VALUES (1, ?)", stored.toString());
                            connection.commit();
                        }
                        client.idleStrategy().idle(client.poll(null));
                    }
                }
            }
        }
        finally
        {
            connection.rollback();
        }
    }

    /** Any thread. */
    public void stop()
    {
        isStopped = true;
    }

    private Position storedPosition() throws SQLException
    {
        try (Statement statement = connection.createStatement();
            ResultSet progress = statement.executeQuery("SELECT stored FROM watched"))
        {
            return progress.next() ? Position.parse(progress.getString(1)) : null;
        }
    }

    /** Copies the present state. Returns a position from before, so that what changes meanwhile follows. */
    private Position copy(final KvClient store)
    {
        final KvWatch before = store.watchPrefix("", 0, this);
        before.close();
        update("DELETE FROM price");
        store.scan("", Integer.MAX_VALUE).forEach(this::onPut);
        isCopyDue = false;
        return before.position();
    }

    @Override
    public void onPut(final KvEntry entry)
    {
        if (entry.valueText().matches("[0-9]{1,18}"))
        {
            update("MERGE INTO price KEY (item) VALUES (?, ?)",
                new String(entry.key(), StandardCharsets.UTF_8), Long.parseLong(entry.valueText()));
        }
        else
        {
            // A lock or a text is no price.
            onDelete(entry.key(), entry.version());
        }
    }

    @Override
    public void onDelete(final byte[] key, final long revision)
    {
        update("DELETE FROM price WHERE item = ?", new String(key, StandardCharsets.UTF_8));
    }

    /** This program was away for too long. */
    @Override
    public void onMissed(final long revision)
    {
        isCopyDue = true;
    }

    /** The cluster was restored from a backup. */
    @Override
    public void onOtherHistory(final byte[] prefix, final Position position)
    {
        isCopyDue = true;
    }

    private void update(final String sql, final Object... values)
    {
        try (PreparedStatement statement = connection.prepareStatement(sql))
        {
            for (int i = 0; i < values.length; i++)
            {
                statement.setObject(i + 1, values[i]);
            }
            statement.executeUpdate();
        }
        catch (final SQLException ex)
        {
            throw new IllegalStateException("the database refuses: " + sql, ex);
        }
    }
}
