package io.millrace.simulation.operator;

import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Kafka's requests that change nodes, features and users. The quorum requests are mistakes; the
/// fault `voter` makes valid ones.
final class ClusterCommands {
  private static final String NODE = "node=1|2|-1|" + Integer.MAX_VALUE;
  private static final String PERIOD = "ms=-1|0|" + Long.MAX_VALUE;
  private static final Uuid WRONG_DIRECTORY = new Uuid(7, 7);
  private static final String USER = "contractor";

  private ClusterCommands() {}

  static List<Command> all() {
    return List.of(
        Command.of(
            ApiKeys.UNREGISTER_BROKER,
            1,
            NODE,
            call -> new UnregisterBrokerRequestData().setBrokerId(call.options.integer("node"))),
        Command.of(
            ApiKeys.UNREGISTER_CONTROLLER,
            1,
            NODE,
            call ->
                new UnregisterControllerRequestData()
                    .setControllerId(call.options.integer("node"))),
        Command.of(ApiKeys.ADD_RAFT_VOTER, 1, NODE, ClusterCommands::addVoter),
        Command.of(
            ApiKeys.REMOVE_RAFT_VOTER,
            1,
            NODE,
            call ->
                new RemoveRaftVoterRequestData()
                    .setClusterId(null)
                    .setVoterId(call.options.integer("node"))
                    .setVoterDirectoryId(WRONG_DIRECTORY)),
        Command.of(
            ApiKeys.UPDATE_FEATURES,
            1,
            "feature=transaction.version|share.version|metadata.version level=1|2|-1|32767",
            ClusterCommands::updateFeature),
        Command.of(
            ApiKeys.ALTER_CLIENT_QUOTAS,
            1,
            "rate=1|1000000|0|" + Long.MAX_VALUE,
            ClusterCommands::setQuota),
        Command.of(
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            1,
            "iterations=4096|8192|0|" + Integer.MAX_VALUE,
            ClusterCommands::setPassword),
        Command.of(
            ApiKeys.CREATE_DELEGATION_TOKEN,
            1,
            PERIOD,
            call ->
                new CreateDelegationTokenRequestData().setMaxLifetimeMs(call.options.number("ms"))),
        withToken(
            ApiKeys.RENEW_DELEGATION_TOKEN,
            (hmac, ms) -> new RenewDelegationTokenRequestData().setHmac(hmac).setRenewPeriodMs(ms)),
        withToken(
            ApiKeys.EXPIRE_DELEGATION_TOKEN,
            (hmac, ms) ->
                new ExpireDelegationTokenRequestData().setHmac(hmac).setExpiryTimePeriodMs(ms)),
        new Command(
            "alter-broker-configs",
            1,
            Options.parse(
                "set=num.replica.fetchers=2|log.index.interval.bytes=64|log.cleaner.threads=-1|metadata.restore.confirmed=0"
                    + "|write.caching=true|write.caching=false"),
            call ->
                call.send(_ ->
                    ShareRequests.configure(
                        ConfigResource.Type.BROKER, "", call.options.text("set")))));
  }

  /// Creates a token first. If that fails, the request names an unknown one.
  private static Command withToken(ApiKeys api, BiFunction<byte[], Long, ApiMessage> request) {
    return new Command(
        Words.of(api.name()),
        1,
        Options.parse(PERIOD),
        call ->
            call.client.toAny(
                ApiKeys.CREATE_DELEGATION_TOKEN,
                new CreateDelegationTokenRequestData(),
                response -> {
                  byte[] hmac =
                      response instanceof CreateDelegationTokenResponseData token
                          ? token.hmac()
                          : new byte[0];
                  call.send(_ -> request.apply(hmac, call.options.number("ms")));
                }));
  }

  private static ApiMessage addVoter(Call call) {
    return AdminRequests.addVoter(
            call.options.integer("node"),
            WRONG_DIRECTORY,
            Topology.ORIGIN + 1,
            SimulatedCluster.CONTROLLER_PORT)
        .setTimeoutMs(1_000);
  }

  private static ApiMessage updateFeature(Call call) {
    var request = new UpdateFeaturesRequestData();
    request
        .featureUpdates()
        .add(
            new UpdateFeaturesRequestData.FeatureUpdateKey()
                .setFeature(call.options.text("feature"))
                .setMaxVersionLevel((short) call.options.integer("level"))
                .setUpgradeType(FeatureUpdate.UpgradeType.SAFE_DOWNGRADE.code()));
    return request;
  }

  private static ApiMessage setQuota(Call call) {
    return AdminRequests.setQuota(
        "user", USER, (double) call.options.number("rate"), "producer_byte_rate");
  }

  private static ApiMessage setPassword(Call call) {
    return new AlterUserScramCredentialsRequestData()
        .setUpsertions(
            List.of(
                new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                    .setName(USER)
                    .setMechanism((byte) 1)
                    .setIterations(call.options.integer("iterations"))
                    .setSalt(new byte[16])
                    .setSaltedPassword(new byte[32])));
  }
}
