package io.millrace.cli.user;

import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;

/// The cluster's users and their SCRAM credentials.
final class Users {

  private Users() {}

  /// The credentials by user, in alphabetical order.
  static SortedMap<String, List<ScramCredentialInfo>> all(Admin admin) {
    SortedMap<String, List<ScramCredentialInfo>> users = new TreeMap<>();
    Failures.await("users", admin.describeUserScramCredentials().all())
        .forEach((name, user) -> users.put(name, user.credentialInfos()));
    return users;
  }

  /// Gives a user this password, once for each credential.
  static void set(
      Admin admin, String name, Collection<ScramCredentialInfo> credentials, String password) {
    List<UserScramCredentialAlteration> changes = new ArrayList<>();
    for (ScramCredentialInfo credential : credentials) {
      changes.add(new UserScramCredentialUpsertion(name, credential, password));
    }
    change(admin, name, changes);
  }

  static void change(Admin admin, String name, List<UserScramCredentialAlteration> changes) {
    // The controller rejects a request that names a user twice, even for different mechanisms.
    for (UserScramCredentialAlteration change : changes) {
      Failures.await("user " + name, admin.alterUserScramCredentials(List.of(change)).all());
    }
  }

  static List<String> mechanisms(Collection<ScramCredentialInfo> credentials) {
    return credentials.stream().map(each -> each.mechanism().mechanismName()).toList();
  }
}
