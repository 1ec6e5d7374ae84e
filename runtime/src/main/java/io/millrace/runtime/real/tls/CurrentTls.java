package io.millrace.runtime.real.tls;

import io.millrace.runtime.TlsSettings;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encrypts new connections as the settings are at that moment. Connections that are open keep what
/// they began with. Any thread.
public final class CurrentTls {

  private static final Logger LOG = LoggerFactory.getLogger(CurrentTls.class);

  /// Makes what encrypts. That takes long, so that it is done once for the same settings.
  @FunctionalInterface
  public interface Maker {
    TlsChannels make(TlsSettings settings) throws SSLException;
  }

  private record Made(TlsSettings settings, TlsChannels channels) {}

  private final Supplier<TlsSettings> source;
  private final Maker maker;
  private volatile Made made;

  /// @throws SSLException when the present settings cannot be used
  public CurrentTls(Supplier<TlsSettings> source, Maker maker) throws SSLException {
    this.source = source;
    this.maker = maker;
    TlsSettings settings = source.get();
    this.made = new Made(settings, maker.make(settings));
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
      TlsChannels next = made.channels;
      try {
        next = maker.make(now);
      } catch (SSLException e) {
        LOG.error("New certificates cannot be used; the former ones stay in use", e);
      }
      made = new Made(now, next);
    }
    return made.channels;
  }
}
