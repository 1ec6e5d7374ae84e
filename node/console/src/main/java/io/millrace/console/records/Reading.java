package io.millrace.console.records;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.records.mask.Masks;
import io.millrace.admin.records.mask.TopicMasks;
import io.millrace.admin.records.read.ReadPace;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.value.Form;
import io.millrace.admin.records.value.Values;
import io.millrace.admin.records.view.TopicView;
import io.millrace.console.call.ActionGuard;
import io.millrace.console.call.Call;
import io.millrace.console.call.DelegatedAction;
import io.millrace.console.call.Visitor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// What all calls need that read records.
record Reading(
    ClusterClients clients, ReadPace pace, Values values, Masks masks, ActionGuard guard) {

  /// The topic that a call names.
  ///
  /// @throws CallFailure where the visitor may not read it
  static String topic(Call call) throws CallFailure {
    String topic = call.parameter("topic");
    if (topic == null || topic.isEmpty()) {
      throw CallFailure.badRequest("Name a topic");
    }
    requireRead(call.visitor(), topic);
    return topic;
  }

  static void requireRead(Visitor visitor, String topic) throws CallFailure {
    if (!visitor.may(AclOperation.READ, ResourceType.TOPIC, topic)) {
      throw visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic)
          ? CallFailure.forbidden("READ on TOPIC " + topic)
          : CallFailure.notFound("The topic " + topic);
    }
  }

  static void requireWrite(Visitor visitor, String topic) throws CallFailure {
    if (!visitor.may(AclOperation.WRITE, ResourceType.TOPIC, topic)) {
      throw visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic)
          ? CallFailure.forbidden("WRITE on TOPIC " + topic)
          : CallFailure.notFound("The topic " + topic);
    }
  }

  /// Before records go to another topic, where a browser might show what is hidden here.
  void requireAsHidden(Visitor visitor, String from, String to) throws CallFailure {
    if (!masks.in(from).holdIn(masks.in(to))
        && !visitor.may(AclOperation.ALL, ResourceType.TOPIC, from)) {
      throw new CallFailure(
          403,
          "The masked fields of "
              + from
              + " would be visible in "
              + to
              + ", so you may not send it");
    }
  }

  TopicReader open(String topic) throws CallFailure, InterruptedException {
    return TopicReader.open(clients, pace, topic);
  }

  /// The topic with its masks applied.
  TopicView view(String topic) {
    return new TopicView(topic, values, masks.in(topic), null);
  }

  /// What the visitor sees of the topic. `unmask=1` shows all of it to those who may do everything
  /// with the topic, and is noted.
  TopicView view(Call call, String topic) throws CallFailure {
    TopicMasks hidden = masks.in(topic);
    if (!hidden.isNone() && "1".equals(call.parameter("unmask"))) {
      guard.begin(call.visitor(), DelegatedAction.readUnmasked(topic));
      hidden = TopicMasks.NONE;
    }
    return new TopicView(topic, values, hidden, Form.chosen(call.parameter("as")));
  }
}
