package io.ukehi.internal.cli.bridge;

import java.util.List;
import java.util.stream.Stream;

/** Finds the service's own lines in a stack: the innermost one, and the callback that has led to it. */
final class SourceLines
{
    private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private SourceLines()
    {
    }

    /** Where the service has made the present call; null if it has not. */
    static String ofCaller()
    {
        return of(WALKER.<StackTraceElement[]>walk(frames -> frames
            .takeWhile(frame -> ObservedService.class != frame.getDeclaringClass())
            .filter(frame -> frame.getDeclaringClass().getClassLoader() instanceof ServiceClasses)
            .map(StackWalker.StackFrame::toStackTraceElement).toArray(StackTraceElement[]::new)));
    }

    /** Null if the stack has no line of the service. */
    static String of(final StackTraceElement[] stack)
    {
        final List<StackTraceElement> own =
            Stream.of(stack).filter(frame -> ServiceClasses.NAME.equals(frame.getClassLoaderName())).toList();
        return own.isEmpty() ?
            null : text(own.getFirst()) + (1 == own.size() ? "" : ", called from " + text(own.getLast()));
    }

    static String text(final StackTraceElement frame)
    {
        return new StackTraceElement(
            frame.getClassName(), frame.getMethodName(), frame.getFileName(), frame.getLineNumber()).toString();
    }
}
