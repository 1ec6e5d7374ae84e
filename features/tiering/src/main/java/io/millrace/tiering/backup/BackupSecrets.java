package io.millrace.tiering.backup;

import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.runtime.Entropy;
import io.millrace.tiering.store.objects.SecretCipher;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.controller.RestoredUsers;

/// Encrypts the credentials of a backup. The cipher's names are part of the stored format.
public record BackupSecrets(SecretCipher cipher) {
  BackupItem.User encrypt(UserScramCredentialRecord credential, String mechanism, Entropy entropy) {
    return new BackupItem.User(
        credential.name(),
        mechanism,
        cipher.encrypt(
            userName(credential.name(), mechanism), RestoredUsers.encode(credential), entropy));
  }

  String encrypt(String key, String value, Entropy entropy) {
    return cipher.encrypt(settingName(key), Utils.utf8(value), entropy);
  }

  Optional<byte[]> credential(BackupItem.User user) {
    return cipher.decrypt(userName(user.name(), user.mechanism()), user.credential());
  }

  Optional<String> value(BackupItem.Setting setting) {
    return setting.encrypted()
        ? cipher.decrypt(settingName(setting.key()), setting.value()).map(Utils::utf8)
        : Optional.of(setting.value());
  }

  /// The items that these keys cannot decrypt.
  public List<BackupItem> unreadable(BackupContents contents) {
    return Stream.<BackupItem>concat(
            contents.users().stream().filter(user -> credential(user).isEmpty()),
            contents.settings().stream().filter(setting -> value(setting).isEmpty()))
        .toList();
  }

  private static String userName(String user, String mechanism) {
    return "users/" + mechanism + "/" + user;
  }

  private static String settingName(String key) {
    return "settings/" + key;
  }
}
