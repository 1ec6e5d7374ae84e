package io.millrace.admin.link;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The plan of a change to a link. A change that is not possible has no plan: it fails with the
/// reason. Applying a plan stores the state `to`, and the brokers continue from there.
///
/// @param from null if the link does not exist
/// @param to null if the link is deleted; equal to `from` if there is nothing to do
/// @param epoch the link epoch before the change
/// @param topics the affected topics, by their names in this cluster
/// @param warnings data or guarantees that the change can lose
public record LinkPlan(
    LinkSpec link,
    String remoteClusterId,
    boolean remoteSupportsLinks,
    @Nullable LinkState from,
    @Nullable LinkState to,
    int epoch,
    List<String> topics,
    List<String> steps,
    List<String> warnings) {}
