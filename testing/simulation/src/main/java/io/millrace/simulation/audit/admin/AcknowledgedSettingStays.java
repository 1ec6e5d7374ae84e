package io.millrace.simulation.audit.admin;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.admin.SettingsLedger.Shown;
import org.jspecify.annotations.Nullable;

/// Every broker shows the settings that were acknowledged last, its own and those of all, or what
/// was asked for and never answered, and works with them, whatever it was started with: in force is
/// its own, else the default of all, else that of its file.
public final class AcknowledgedSettingStays {

  private AcknowledgedSettingStays() {}

  /// What is wrong with a setting as a broker shows it, null when nothing is.
  static @Nullable String difference(
      String broker, Shown shown, Due<String> own, Due<String> ofAll) {
    return own.allows(shown.own()) && ofAll.allows(shown.ofAll()) && shown.isConsistent()
        ? null
        : String.format("broker %s shows %s, due are %s, of all %s", broker, shown, own, ofAll);
  }

  /// @param difference as [SettingsLedger#difference] still finds it after all time to catch up
  public static InvariantBroken broken(String difference) {
    return new InvariantBroken(AcknowledgedSettingStays.class, difference);
  }
}
