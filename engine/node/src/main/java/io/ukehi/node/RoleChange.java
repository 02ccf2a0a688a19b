package io.ukehi.node;

import io.ukehi.raft.MemberState;

/**
 * A member's role, term and leader. The three values belong to one moment, which those of {@link UkehiNode#state()},
 * {@link UkehiNode#term()} and {@link UkehiNode#leaderId()} may not.
 *
 * @param role     what the member does now.
 * @param term     the member's term.
 * @param leaderId the id of the leader in that term; -1 if the member knows none.
 */
public record RoleChange(MemberState role, long term, int leaderId)
{
}
