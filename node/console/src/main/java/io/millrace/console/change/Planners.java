package io.millrace.console.change;

import io.millrace.admin.acl.UserChange;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.admin.text.InvalidInput;
import io.millrace.admin.topic.OffsetUnavailable;
import io.millrace.console.call.Planner;
import io.millrace.console.call.Routes;
import io.millrace.console.group.GroupWatch;
import io.millrace.server.NodeView;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;

/// Registers the management actions, and translates their exceptions into HTTP failures.
public final class Planners {
  private Planners() {}

  public static void addTo(Routes routes, NodeView node, ClusterClients clients, GroupWatch watch) {
    var topics = new TopicPlanners(node, clients);
    var configs = new ConfigPlanners(node, clients);
    var groups = new GroupPlanners(node, clients, watch);
    var acls = new AclPlanners(node);
    add(routes, "create-topic", topics::create);
    add(routes, "delete-topic", topics::delete);
    add(routes, "empty-topic", topics::empty);
    add(routes, "set", configs::topic);
    add(routes, "set-broker", configs::broker);
    add(routes, "reset-group", groups::reset);
    add(routes, "delete-group", groups::delete);
    add(routes, "add-acl", acls::add);
    add(routes, "delete-acl", acls::delete);
    add(routes, "add-user", new UserPlanner(node, UserChange.Kind.ADD));
    add(routes, "set-password", new UserPlanner(node, UserChange.Kind.PASSWORD));
    add(routes, "delete-user", new UserPlanner(node, UserChange.Kind.REMOVE));
    add(routes, "set-quota", new QuotaPlanner(node));
  }

  static void add(Routes routes, String kind, Planner planner) {
    routes.plan(
        kind,
        (visitor, request) -> {
          try {
            PlannedChange change = planner.plan(visitor, request);
            return change.plan().with(translated(change.work()));
          } catch (InvalidInput e) {
            throw CallFailure.badRequest(e.getMessage() + " (" + e.remedy() + ")");
          } catch (OffsetUnavailable e) {
            throw CallFailure.unanswered(e.partition().topic(), e.partition().partition());
          } catch (ApiException e) {
            throw failure(e);
          }
        });
  }

  private static Plan.Work translated(Plan.Work work) {
    return progress -> {
      try {
        return work.run(progress);
      } catch (ApiException e) {
        throw failure(e);
      }
    };
  }

  private static CallFailure failure(ApiException e) {
    return new CallFailure(
        e instanceof TimeoutException ? 504 : e instanceof AuthorizationException ? 403 : 409,
        String.valueOf(e.getMessage()));
  }
}
