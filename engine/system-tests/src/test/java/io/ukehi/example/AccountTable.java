package io.ukehi.example;

import io.ukehi.fencing.FencingToken;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** The manual's table with what its tests need around it. */
final class AccountTable extends GuardedTable
{
    private final Connection connection;

    AccountTable(final Connection connection)
    {
        super(connection);
        this.connection = connection;
    }

    void create(final int accounts) throws SQLException
    {
        try (Statement statement = connection.createStatement())
        {
            statement.execute(
                "CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT NOT NULL, token BIGINT NOT NULL)");
            for (int id = 1; id <= accounts; id++)
            {
                statement.execute("INSERT INTO account VALUES (" + id + ", 0, " +
                    FencingToken.toSigned(FencingToken.NONE) + ")");
            }
        }
    }

    long balance(final int id) throws SQLException
    {
        try (Statement statement = connection.createStatement();
            ResultSet row = statement.executeQuery("SELECT balance FROM account WHERE id = " + id))
        {
            row.next();
            return row.getLong(1);
        }
    }
}
