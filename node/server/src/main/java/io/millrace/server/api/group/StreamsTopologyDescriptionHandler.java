package io.millrace.server.api.group;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.protocol.Errors;

/// StreamsGroupTopologyDescriptionUpdate: a member of a streams group describes its topology. The
/// plugin `group.streams.topology.description.plugin.class` keeps the description; without one the
/// coordinator answers UNSUPPORTED_VERSION.
public final class StreamsTopologyDescriptionHandler
    implements ApiHandler<StreamsGroupTopologyDescriptionUpdateRequestData> {
  private final Groups groups;

  StreamsTopologyDescriptionHandler(Groups groups) {
    this.groups = groups;
  }

  @Override
  public void handle(
      Request request, StreamsGroupTopologyDescriptionUpdateRequestData body, Responder out) {
    if (!groups.servesStreamsGroups()) {
      throw Errors.UNSUPPORTED_VERSION.exception();
    }
    if (!groups.allows(request, AclOperation.READ, body.groupId())) {
      throw GroupAuthorizationException.forGroupId(body.groupId());
    }
    Groups.answer(
        groups.coordinator().streamsGroupTopologyDescriptionUpdate(request.context(), body),
        out,
        response -> response);
  }
}
