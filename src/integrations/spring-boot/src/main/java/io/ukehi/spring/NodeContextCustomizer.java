package io.ukehi.spring;

import io.ukehi.node.NodeContext;

/** A bean that changes the node's context before the launch. Several such beans run in the order of their beans. */
@FunctionalInterface
public interface NodeContextCustomizer
{
    /** @param context has the settings of Spring's environment, the state machine and the listeners already. */
    void customize(NodeContext context);
}
