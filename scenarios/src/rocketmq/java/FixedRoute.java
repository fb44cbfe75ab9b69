package drydock;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/**
 * A name server that knows one topic on one broker. A drill can send a client directly to a broker,
 * but RocketMQ's client needs a route.
 */
final class FixedRoute {
    private static final int SUCCESS = 0;
    private static final int TOPIC_NOT_EXIST = 17;

    private FixedRoute() {}

    /** Starts the server, and returns its address. If `topic` is null, it knows every topic. */
    static String serve(String topic, String broker, int queues) throws IOException {
        String route = "{'brokerDatas':[{'brokerAddrs':{'0':'" + broker + "'},'brokerName':'fixed',"
            + "'cluster':'fixed'}],'filterServerTable':{},'queueDatas':[{'brokerName':'fixed','perm':6,"
            + "'readQueueNums':" + queues + ",'writeQueueNums':" + queues + "}]}";
        byte[] body = route.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        ServerSocket server = new ServerSocket(0);
        Client.thread(() -> {
            while (true) {
                Socket socket = server.accept();
                Client.thread(() -> answer(socket, topic, body)).start();
            }
        }).start();
        return System.getProperty("drydock.host") + ":" + server.getLocalPort();
    }

    private static void answer(Socket socket, String topic, byte[] route) throws Exception {
        try (DataInputStream input = new DataInputStream(socket.getInputStream())) {
            while (true) {
                byte[] frame = new byte[input.readInt()];
                input.readFully(frame);
                RemotingCommand request = RemotingCommand.decode(frame);
                boolean known = topic == null || topic.equals(request.getExtFields().get("topic"));
                RemotingCommand response =
                    RemotingCommand.createResponseCommand(known ? SUCCESS : TOPIC_NOT_EXIST, "");
                response.setOpaque(request.getOpaque());
                response.setBody(known ? route : null);
                socket.getOutputStream().write(response.encode().array());
            }
        } catch (IOException closed) {
            // The client connects again when it needs to.
        }
    }
}
