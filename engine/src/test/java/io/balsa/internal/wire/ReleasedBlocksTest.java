package io.balsa.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.wire.ReceivedFrame.Speaker;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A field that is added to a message must not make the shorter message of the last release look damaged, or no rolling upgrade works. */
class ReleasedBlocksTest {
    private static final int VERSION = 19;
    private static final int AMPLE = 1_024;

    /** Template id and block length of every message of 0.10.0. The last line has the other lengths that it sends. */
    private static final String BLOCKS = """
        1:41 2:43 3:72 4:124 5:16 6:24 7:77 8:28 9:16 10:4 11:12 12:66 13:56 14:16 15:0 16:41 17:24
        18:13 19:13 20:56 21:0 22:25 23:48 24:44 25:17 26:8 27:8 28:33 29:20 30:40 31:88 32:16 33:24
        34:16 35:16 50:44 51:88 54:41 55:8 56:8 57:56 58:103 62:81 63:75 64:58 67:20 68:30
        70:12 71:8 72:16 79:16 80:12 81:13 82:14 88:16 89:9 92:20 93:20 96:16 104:24 105:0 120:8
        3:64 10:0 11:4 23:24 28:25 54:40 58:61
        """;

    @Test
    void everyBlockOfTheLastReleaseIsWhole() {
        List<String> accepted = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        for (String block : BLOCKS.strip().split("\\s+", -1)) {
            int template = Integer.parseInt(block.substring(0, block.indexOf(':')));
            int length = Integer.parseInt(block.substring(block.indexOf(':') + 1));
            for (Speaker speaker : Speaker.values()) {
                if (isWhole(speaker, template, AMPLE)) {
                    (isWhole(speaker, template, length) ? accepted : dropped).add(speaker + " " + block);
                }
            }
        }
        assertThat(dropped).isEmpty();
        assertThat(accepted).hasSizeGreaterThan(28);
    }

    private static boolean isWhole(Speaker speaker, int template, int blockLength) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[Envelope.LENGTH + blockLength]);
        new MessageHeaderEncoder()
                .wrap(frame, 0)
                .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                .version(VERSION)
                .templateId(template)
                .blockLength(blockLength);
        ReceivedFrame received = new ReceivedFrame();
        return received.wrap(frame, 0, frame.capacity()) && received.hasWholeBlock(speaker);
    }
}
