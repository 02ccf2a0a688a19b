package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ukehi.internal.storage.ScratchStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageException;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class TwoCopyFileTest
{
    private int openCount;

    /** Counts open files, and fails to fsync them. */
    private <T> T failing(final Class<T> type, final T real)
    {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (proxy, call, arguments) ->
        {
            if ("fsync".equals(call.getName()))
            {
                throw new StorageException("the disk has failed");
            }
            final Object result = call.invoke(real, arguments);
            openCount += result instanceof StorageFile ? 1 : "close".equals(call.getName()) ? -1 : 0;
            return result instanceof final StorageFile file ? failing(StorageFile.class, file) : result;
        }));
    }

    @Test
    void shouldCloseTheFileWhenAnFsyncFails()
    {
        final Storage valid = new ScratchStorage();
        final Storage storage = failing(Storage.class, valid);
        TwoCopyFile.create(valid, "one", 1, record -> {});
        assertThrows(StorageException.class, () -> TwoCopyFile.create(storage, "two", 1, record -> {}));
        assertThrows(StorageException.class, () -> TwoCopyFile.openDurably(storage, "one", 1));
        assertEquals(0, openCount);
    }
}
