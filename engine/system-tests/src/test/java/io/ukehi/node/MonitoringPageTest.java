package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.Repository;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.example.Manual;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The page lists what there is to watch. */
class MonitoringPageTest
{
    private final String page = Manual.page("monitoring.md");

    @Test
    void shouldSayWhatToDoForEveryAlert()
    {
        final String rules = Manual.read(Repository.ROOT.resolve("src/main/dist/prometheus-alerts.yml"));
        final List<String> alerts =
            Pattern.compile("- alert: (\\w+)").matcher(rules).results().map(alert -> alert.group(1)).toList();
        assertEquals(alerts, Manual.rows(Manual.section(page, "Alerts")).stream().map(List::getFirst).toList());
        assertEquals(alerts.size(), rules.split("runbook: monitoring.md#alerts\n", -1).length - 1);
    }

    @Test
    void shouldListEveryRole()
    {
        assertEquals(
            Arrays.stream(NodeRole.values()).filter(role -> NodeRole.NULL_VAL != role)
                .map(Enum::name).sorted().toList(),
            Manual.rows(Manual.section(page, "Roles")).stream().map(List::getFirst).sorted().toList());
    }
}
