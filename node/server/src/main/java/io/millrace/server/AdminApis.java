package io.millrace.server;

import io.millrace.config.ConfigView;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.Clock;
import io.millrace.security.Authorization;
import io.millrace.server.api.ApiVersionsHandler;
import io.millrace.server.api.ClusterView;
import io.millrace.server.api.Forwarder;
import io.millrace.server.api.ForwardingHandler;
import io.millrace.server.api.TopicCreation;
import io.millrace.server.api.config.AlterConfigsHandler;
import io.millrace.server.api.config.BrokerLoggers;
import io.millrace.server.api.config.DescribeConfigsHandler;
import io.millrace.server.api.config.DescribeQuotasHandler;
import io.millrace.server.api.config.IncrementalAlterConfigsHandler;
import io.millrace.server.api.config.ListConfigResourcesHandler;
import io.millrace.server.api.metadata.DescribeClusterHandler;
import io.millrace.server.api.metadata.DescribeTopicPartitionsHandler;
import io.millrace.server.api.metadata.MetadataHandler;
import io.millrace.server.api.security.DescribeAclsHandler;
import io.millrace.server.api.security.DescribeScramHandler;
import io.millrace.server.api.security.SaslHandlers;
import io.millrace.server.api.security.TokenHandlers;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.security.DelegationTokenManager;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.apache.kafka.server.config.ServerConfigs;

/// Fills the tables of both listeners with the APIs of metadata, settings and security.
public final class AdminApis {

  /// What a broker passes on to the controller as it came.
  private static final List<ApiKeys> FORWARDED =
      List.of(
          ApiKeys.CREATE_TOPICS,
          ApiKeys.DELETE_TOPICS,
          ApiKeys.CREATE_PARTITIONS,
          ApiKeys.CREATE_ACLS,
          ApiKeys.DELETE_ACLS,
          ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
          ApiKeys.ALTER_CLIENT_QUOTAS,
          ApiKeys.ELECT_LEADERS,
          ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
          ApiKeys.LIST_PARTITION_REASSIGNMENTS,
          ApiKeys.UPDATE_FEATURES,
          ApiKeys.UNREGISTER_BROKER,
          ApiKeys.UNREGISTER_CONTROLLER,
          ApiKeys.DESCRIBE_QUORUM,
          ApiKeys.ADD_RAFT_VOTER,
          ApiKeys.REMOVE_RAFT_VOTER);

  private final ClusterView cluster;
  private final Authorization authorization;
  private final ConfigView configs;
  private final BrokerLoggers loggers;
  private final SaslHandlers sasl;

  public AdminApis(
      ClusterView cluster,
      Authorization authorization,
      ConfigView configs,
      BrokerLoggers loggers,
      Clock clock) {
    this.cluster = cluster;
    this.authorization = authorization;
    this.configs = configs;
    this.loggers = loggers;
    this.sasl = new SaslHandlers(clock);
  }

  /// Adds what clients may ask a broker for.
  ///
  /// @param table the finished table, asked when the first request comes
  public void addToBroker(
      ApiTable.Builder apis,
      Supplier<ApiTable> table,
      Forwarder forwarder,
      TopicCreation creation) {
    ForwardingHandler forwarding = new ForwardingHandler(forwarder);
    FORWARDED.forEach(api -> apis.serve(api, forwarding));
    TokenHandlers tokens = new TokenHandlers(cluster, authorization, tokenSecrets());
    ApiHandler<ApiMessage> tokenChange = tokens.change(forwarding);
    apis.serve(ApiKeys.CREATE_DELEGATION_TOKEN, tokenChange)
        .serve(ApiKeys.RENEW_DELEGATION_TOKEN, tokenChange)
        .serve(ApiKeys.EXPIRE_DELEGATION_TOKEN, tokenChange)
        .serve(ApiKeys.DESCRIBE_DELEGATION_TOKEN, tokens.description());
    int maxPartitions =
        configs.node().values().getInt(ServerConfigs.MAX_REQUEST_PARTITION_SIZE_LIMIT_CONFIG);
    MetadataHandler metadata = new MetadataHandler(cluster, authorization, configs, creation);
    apis.serve(
            ApiKeys.API_VERSIONS, apiVersions(ListenerType.BROKER, configs.node().nodeId(), table))
        .serve(ApiKeys.METADATA, metadata)
        .serve(
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            new DescribeTopicPartitionsHandler(cluster, authorization, maxPartitions))
        .serve(ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterHandler(cluster, authorization))
        .serve(ApiKeys.DESCRIBE_ACLS, new DescribeAclsHandler(authorization))
        .serve(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            new DescribeScramHandler(cluster, authorization))
        .serve(ApiKeys.DESCRIBE_CLIENT_QUOTAS, new DescribeQuotasHandler(cluster, authorization))
        .serve(ApiKeys.DESCRIBE_CONFIGS, describeConfigs())
        .serve(ApiKeys.ALTER_CONFIGS, new AlterConfigsHandler(configs, forwarder, authorization))
        .serve(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            new IncrementalAlterConfigsHandler(configs, forwarder, authorization, loggers))
        .serve(
            ApiKeys.LIST_CONFIG_RESOURCES, new ListConfigResourcesHandler(cluster, authorization))
        .serve(ApiKeys.SASL_HANDSHAKE, sasl.handshake())
        .serve(ApiKeys.SASL_AUTHENTICATE, sasl.authenticate());
  }

  private DelegationTokenManager tokenSecrets() {
    return new DelegationTokenManager(
        new DelegationTokenManagerConfigs(configs.node().values()),
        new DelegationTokenCache(ScramMechanism.mechanismNames()));
  }

  /// Adds what any node answers about itself and the cluster.
  public void addToController(ApiTable.Builder apis, Supplier<ApiTable> table) {
    apis.serve(ApiKeys.API_VERSIONS, apiVersions(ListenerType.CONTROLLER, -1, table))
        .serve(ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterHandler(cluster, authorization))
        .serve(ApiKeys.DESCRIBE_ACLS, new DescribeAclsHandler(authorization))
        .serve(ApiKeys.DESCRIBE_CONFIGS, describeConfigs())
        .serve(ApiKeys.SASL_HANDSHAKE, sasl.handshake())
        .serve(ApiKeys.SASL_AUTHENTICATE, sasl.authenticate());
  }

  private ApiVersionsHandler apiVersions(
      ListenerType listener, int brokerId, Supplier<ApiTable> table) {
    boolean unstable =
        configs.node().values().getBoolean(ServerConfigs.UNSTABLE_FEATURE_VERSIONS_ENABLE_CONFIG);
    return new ApiVersionsHandler(listener, table, cluster, brokerId, unstable);
  }

  private ApiHandler<DescribeConfigsRequestData> describeConfigs() {
    return new DescribeConfigsHandler(cluster, authorization, configs, loggers.loggers());
  }
}
