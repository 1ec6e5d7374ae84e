package io.millrace.cli.client;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.client.Futures;
import io.millrace.admin.team.TeamOperations;
import io.millrace.admin.team.TeamOperations.OwnAccess;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;

/// What a command lists for a user who may not describe the cluster.
public final class OwnRights {

  private OwnRights() {}

  /// @param refusal of the request for all ACLs or quotas
  /// @throws CommandFailure that refusal, if it has another cause or the broker has no such view
  public static OwnAccess after(CommandFailure refusal, ManagementClient client, Console console) {
    if (!(refusal.getCause() instanceof ClusterAuthorizationException)) {
      throw refusal;
    }
    try {
      OwnAccess own = Futures.get(client.read(TeamOperations.OWN_ACCESS, new NoParameters()));
      console.note("Only what applies to " + own.principal() + " is shown.");
      return own;
    } catch (ApiException _) {
      throw refusal;
    }
  }
}
