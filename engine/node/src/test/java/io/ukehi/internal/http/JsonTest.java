package io.ukehi.internal.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.json.JSONObject;
import org.junit.jupiter.api.Test;

class JsonTest
{
    @Test
    void shouldWriteWhatOthersRead()
    {
        final Map<String, Object> value = new LinkedHashMap<>();
        value.put("text", "\"quoted\" \\ \n\t\u0001 \u00fc \ud83d\ude00 </script>");
        value.put("numbers", Arrays.asList(0, -7, Long.MAX_VALUE, Long.MIN_VALUE, null));
        value.put("nested", Map.of("flags", List.of(true, false), "none", Map.of(), "empty", List.of()));
        assertEquals(value, new JSONObject(Json.of(value)).toMap());
    }

    @Test
    void shouldEscapeEveryCharacterThatATerminalObeys()
    {
        assertEquals("\"\\u001b\\u007f\\u009b\"", Json.of("\u001b\u007f\u009b"));
    }
}
