package io.millrace.tiering.store.real;

import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;

/// Applies [EnvironmentProxy] to the STS clients that the SDK's credential chain creates. The SDK
/// instantiates it by name.
public final class ProxiedHttpService implements SdkHttpService {

  static void install() {
    System.getProperties()
        .putIfAbsent(
            SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), ProxiedHttpService.class.getName());
  }

  @Override
  public SdkHttpClient.Builder<?> createHttpClientBuilder() {
    return new EnvironmentProxy(System.getenv()).httpClient();
  }
}
