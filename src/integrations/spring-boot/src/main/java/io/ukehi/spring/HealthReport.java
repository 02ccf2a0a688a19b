package io.ukehi.spring;

import io.ukehi.node.NodeHealth;
import io.ukehi.node.UkehiNode;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A node's health in Spring Boot's terms, without the classes that have moved between its versions.
 *
 * @param status the code of one of Spring Boot's statuses.
 */
record HealthReport(String status, Map<String, Object> details)
{
    static HealthReport of(final UkehiNode node)
    {
        final NodeHealth health = node.health();
        final Map<String, Object> details = new LinkedHashMap<>();
        details.put("member", node.context().memberId());
        details.put("role", node.state().name());
        details.put("leader", node.leaderId());
        if (health.isReady())
        {
            return new HealthReport("UP", details);
        }
        details.put("reason", health.reason());
        return new HealthReport(health.isLive() ? "OUT_OF_SERVICE" : "DOWN", details);
    }
}
