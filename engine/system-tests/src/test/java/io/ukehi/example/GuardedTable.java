package io.ukehi.example;

import io.ukehi.fencing.FencingToken;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * Accounts in a database. Each row keeps the newest token that has written it, at first toSigned(NONE):
 * CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT NOT NULL, token BIGINT NOT NULL).
 */
public class GuardedTable
{
    private final Connection connection;

    GuardedTable(final Connection connection)
    {
        this.connection = connection;
    }

    /** Sets a balance; false, and nothing is changed, if the row has seen a newer token. */
    boolean set(final long token, final int id, final long balance) throws SQLException
    {
        return update("UPDATE account SET balance = ?, token = ? WHERE id = ? AND token <= ?", token, id, balance);
    }

    /** Adds to a balance, once for each token: a repetition of the same command changes nothing. */
    boolean addOnce(final long token, final int id, final long amount) throws SQLException
    {
        return update("UPDATE account SET balance = balance + ?, token = ? WHERE id = ? AND token < ?",
            token, id, amount);
    }

    private boolean update(final String sql, final long token, final int id, final long amount) throws SQLException
    {
        try (PreparedStatement statement = connection.prepareStatement(sql))
        {
            statement.setLong(1, amount);
            statement.setLong(2, FencingToken.toSigned(token));
            statement.setInt(3, id);
            statement.setLong(4, FencingToken.toSigned(token));
            return FencingToken.NONE != token && 1 == statement.executeUpdate();
        }
    }
}
