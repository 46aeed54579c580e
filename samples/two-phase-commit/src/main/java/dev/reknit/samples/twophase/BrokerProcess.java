package dev.reknit.samples.twophase;

import java.io.File;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.server.JournalType;

/**
 * A persistent Artemis broker on the loopback interface. It prints its port, and exits when its standard input is
 * closed.
 */
public final class BrokerProcess {
    private BrokerProcess() {}

    /** Starts the broker. The arguments are the journal folder and the port (0 for any free port). */
    public static void main(String[] arguments) throws Exception {
        Configuration configuration = new ConfigurationImpl()
                .setSecurityEnabled(false)
                .setJMXManagementEnabled(false)
                .setJournalType(JournalType.NIO)
                .setJournalFileSize(1 << 20)
                .setMaxDiskUsage(-1)
                .addAcceptorConfiguration("shop", "tcp://127.0.0.1:" + arguments[1])
                .addQueueConfiguration(QueueConfiguration.of(Resources.QUEUE).setRoutingType(RoutingType.ANYCAST));
        configuration.setBrokerInstance(new File(arguments[0]));
        ActiveMQServer server = ActiveMQServers.newActiveMQServer(configuration, true);
        server.start();
        System.out.println(server.getRemotingService().getAcceptor("shop").getActualPort());
        byte[] _ = System.in.readAllBytes();
        System.exit(0);
    }
}
