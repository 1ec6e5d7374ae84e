package io.millrace.tiering.store.real;

import java.net.URI;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/// The SDK cannot parse an endpoint with an underscore in its host name, as the names of containers
/// often have. It gets a placeholder, and each request gets the real name before it is signed. The
/// SDK adds no bucket to a replaced name, so the bucket must be in the path.
record UnderscoredHost(String host) implements ExecutionInterceptor {
  private static final String PLACEHOLDER = "endpoint.invalid";

  static void setEndpoint(S3ClientBuilder client, String url) {
    String host = url.replaceFirst("^\\w+://([^:/]*).*", "$1");
    if (host.contains("_")) {
      client
          .forcePathStyle(true)
          .endpointOverride(URI.create(url.replace("//" + host, "//" + PLACEHOLDER)))
          .overrideConfiguration(it -> it.addExecutionInterceptor(new UnderscoredHost(host)));
    } else {
      client.endpointOverride(URI.create(url));
    }
  }

  @Override
  public SdkHttpRequest modifyHttpRequest(
      Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
    return context.httpRequest().toBuilder().host(host).build();
  }
}
