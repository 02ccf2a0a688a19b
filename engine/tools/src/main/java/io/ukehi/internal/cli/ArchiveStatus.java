package io.ukehi.internal.cli;

import io.ukehi.internal.cli.common.Output;
import java.util.Map;
import org.json.JSONObject;

/**
 * What a member says over HTTP about its archive.
 *
 * @param problem null if the member has none.
 */
record ArchiveStatus(long index, long lagSeconds, long gapCount, String problem)
{
    /** Null if the member has no archive. */
    static ArchiveStatus of(final JSONObject status)
    {
        return !status.has("archivedIndex") ? null : new ArchiveStatus(
            status.getLong("archivedIndex"), status.getLong("archiveLagSeconds"), status.getLong("archiveGapCount"),
            status.optString("archiveProblem", null));
    }

    String note()
    {
        return "has its archive at index " + index + ", " + lagSeconds + " s behind" +
            (0 == gapCount ? "" : ", with a gap: read its log") + (null == problem ? "" : ". It fails: " + problem);
    }

    Map<String, Object> object()
    {
        return Output.object("archivedIndex", index, "archiveLagSeconds", lagSeconds, "archiveGapCount", gapCount,
            "archiveProblem", problem);
    }
}
