package io.millrace.tiering.store.real;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.impl.auth.BasicCredentialsProvider;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.net.URIBuilder;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/// Routes requests by `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`.
///
/// The SDK selects the variable by the scheme of the proxy instead of the scheme of the request, so
/// it ignores the usual `HTTPS_PROXY=http://proxy:3128`.
final class EnvironmentProxy extends DefaultRoutePlanner {

  private final BasicCredentialsProvider credentials = new BasicCredentialsProvider();
  private final @Nullable HttpHost forHttp;
  private final @Nullable HttpHost forHttps;
  private final List<String> exclusions;

  /// @throws ConfigException if a variable is not the URL of a proxy
  EnvironmentProxy(Map<String, String> environment) {
    super(null);
    forHttp = parse(environment, "HTTP_PROXY", credentials).orElse(null);
    forHttps = parse(environment, "HTTPS_PROXY", credentials).orElse(forHttp);
    exclusions =
        List.of(variable(environment, "NO_PROXY").toLowerCase(Locale.ROOT).split("[,|\\s]+"));
  }

  /// The system property `http.proxyHost` takes precedence, and is left to the SDK.
  Apache5HttpClient.Builder httpClient() {
    Apache5HttpClient.Builder http = Apache5HttpClient.builder();
    return forHttps == null || System.getProperty("http.proxyHost") != null
        ? http
        : http.proxyConfiguration(
                ProxyConfiguration.builder()
                    .useEnvironmentVariableValues(false)
                    .useSystemPropertyValues(false)
                    .build())
            .httpRoutePlanner(this)
            .credentialsProvider(credentials);
  }

  @Override
  protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) {
    if (exclusions.stream().anyMatch(pattern -> matches(pattern, target))) {
      return null;
    }
    return target.getSchemeName().equals("https") ? forHttps : forHttp;
  }

  private static String variable(Map<String, String> environment, String name) {
    String lowerCase = environment.getOrDefault(name.toLowerCase(Locale.ROOT), "").strip();
    return lowerCase.isEmpty() ? environment.getOrDefault(name, "").strip() : lowerCase;
  }

  private static Optional<HttpHost> parse(
      Map<String, String> environment, String name, BasicCredentialsProvider credentials) {
    String value = variable(environment, name);
    if (value.isEmpty()) {
      return Optional.empty();
    }
    URIBuilder url;
    try {
      url = new URIBuilder(value.contains("://") ? value : "http://" + value);
    } catch (URISyntaxException | IllegalArgumentException _) {
      throw invalid(name);
    }
    if (url.getHost() == null
        || url.getPort() > 65_535
        || !value.matches("(?i)(https?://)?[^/]+/?")) {
      throw invalid(name);
    }
    HttpHost proxy =
        new HttpHost(url.getScheme(), url.getHost(), port(url.getScheme(), url.getPort()));
    if (url.getUserInfo() != null) {
      String[] user = url.getUserInfo().split(":", 2);
      credentials.setCredentials(
          new AuthScope(proxy),
          new UsernamePasswordCredentials(user[0], (user.length > 1 ? user[1] : "").toCharArray()));
    }
    return Optional.of(proxy);
  }

  /// The value may contain a password.
  private static ConfigException invalid(String name) {
    return new ConfigException(
        name,
        "[hidden]",
        "expected http://[user:password@]host:port, with special characters percent-encoded");
  }

  private static int port(String scheme, int port) {
    return port >= 0 ? port : scheme.equalsIgnoreCase("https") ? 443 : 80;
  }

  private static boolean matches(String pattern, HttpHost target) {
    String host = target.getHostName().toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
    if (pattern.contains("/")) {
      return isInSubnet(host, pattern.split("/", 2));
    }
    String glob = pattern.replaceAll("^\\*?\\.|[\\[\\]]", "");
    String regex = "(.*\\.)?" + Pattern.quote(glob).replace("*", "\\E.*\\Q");
    return !glob.isEmpty()
        && (host.matches(regex)
            || (host + ":" + port(target.getSchemeName(), target.getPort())).matches(regex));
  }

  private static boolean isInSubnet(String host, String[] networkAndBits) {
    try {
      byte[] address = InetAddress.ofLiteral(host).getAddress();
      byte[] network = InetAddress.ofLiteral(networkAndBits[0]).getAddress();
      int hostBits = Byte.SIZE * network.length - Integer.parseInt(networkAndBits[1]);
      return address.length == network.length
          && new BigInteger(1, address).xor(new BigInteger(1, network)).bitLength() <= hostBits;
    } catch (IllegalArgumentException _) {
      // Host names are not resolved.
      return false;
    }
  }
}
