package io.millrace.runtime.real.tls;

import io.millrace.runtime.TlsSettings;
import java.util.function.Function;
import java.util.function.Supplier;

/// Encrypts new connections as the settings are at that moment. Connections that are open keep what
/// they began with. Any thread.
public final class CurrentTls {

  private record Made(TlsSettings settings, TlsChannels channels) {}

  private final Supplier<TlsSettings> source;
  private final Function<TlsSettings, TlsChannels> maker;
  private volatile Made made;

  /// @param maker is slow, so it runs once for the same settings
  public CurrentTls(Supplier<TlsSettings> source, Function<TlsSettings, TlsChannels> maker) {
    this.source = source;
    this.maker = maker;
    TlsSettings settings = source.get();
    this.made = new Made(settings, maker.apply(settings));
  }

  @SuppressWarnings("ReferenceEquality")
  public TlsChannels channels() {
    TlsSettings now = source.get();
    Made last = made;
    return last.settings == now ? last.channels : renewed(now);
  }

  @SuppressWarnings("ReferenceEquality")
  private synchronized TlsChannels renewed(TlsSettings now) {
    if (made.settings != now) {
      made = new Made(now, maker.apply(now));
    }
    return made.channels;
  }
}
