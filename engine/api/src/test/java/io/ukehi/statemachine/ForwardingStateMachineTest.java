package io.ukehi.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ForwardingStateMachineTest
{
    private int lastNumber;

    @Test
    void shouldPassOnEveryMethodWithItsArgumentsAndResult() throws Exception
    {
        for (final Method method : StateMachine.class.getMethods())
        {
            final Object[] arguments = Arrays.stream(method.getParameterTypes()).map(this::sample).toArray();
            final Object result = sample(method.getReturnType());
            final List<Object> calls = new ArrayList<>();
            final StateMachine inner = (StateMachine)Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[]{StateMachine.class}, (proxy, called, given) ->
                {
                    calls.add(called);
                    calls.add(null == given ? List.of() : List.of(given));
                    return result;
                });
            final StateMachine wrapper = new ForwardingStateMachine(inner)
            {
            };

            assertEquals(result, method.invoke(wrapper, arguments), method.toString());
            assertEquals(List.of(method, List.of(arguments)), calls);
        }
    }

    /** The numbers differ, so that exchanged arguments are noticed. */
    private Object sample(final Class<?> type)
    {
        if (type.isInterface())
        {
            return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{type},
                (proxy, called, given) -> "equals".equals(called.getName()) ? proxy == given[0] : type.getName());
        }
        lastNumber++;
        return type.isEnum() ? type.getEnumConstants()[0] :
            Map.of(int.class, lastNumber, long.class, (long)lastNumber, boolean.class, true).get(type);
    }
}
