package io.ukehi.internal.cli.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.http.Json;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyFilterTest
{
    record Shop(int region, String name) {}

    record Sale(Shop shop, LocalDate day, long serial, byte[] mark) {}

    private static final LocalDate DAY = LocalDate.of(2030, 1, 8);
    private static final List<Object> KEYS = List.of(
        new Sale(new Shop(1, "a \"b\"\n"), DAY, Long.MAX_VALUE, new byte[]{-1}),
        new Sale(new Shop(1, "a \"b\"\n"), DAY, Long.MAX_VALUE - 1, new byte[]{-1}),
        new Sale(new Shop(2, "007"), DAY.plusDays(1), 1, new byte[0]),
        new byte[]{-2}, "line\nbreak", "{user}/{}");

    private static List<Integer> matches(final String text)
    {
        return KEYS.stream().filter(new KeyFilter(text)::isIn).map(KEYS::indexOf).toList();
    }

    @Test
    void shouldFindEachKeyAloneAsItIsPrinted()
    {
        KEYS.forEach(key -> assertEquals(List.of(KEYS.indexOf(key)), matches(Json.of(StepText.plain(key)))));
    }

    @Test
    void shouldTakeSomeComponentsInAnyOrderAndLayout()
    {
        assertEquals(List.of(0, 1), matches(" {\r\n  \"day\": \"2030-01-08\",\r\n  \"shop\": {\"region\": 1}\r\n}\n"));
        assertEquals(List.of(2), matches("{@type:Shop,region:2}"));
        assertEquals(List.of(), matches("{\"region\":1,\"town\":1}"));
        assertEquals(List.of(), matches("{\"region\":1},{\"region\":2}"));
    }

    @Test
    void shouldTakeBracesAsTextToo()
    {
        assertEquals(List.of(5), matches("{user}"));
        assertEquals(List.of(5), matches("{}"));
    }
}
