package io.balsa.distribution;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.yaml.snakeyaml.Yaml;

/** The Kubernetes manifest, and what the kubelet makes of it. */
public final class Manifest {
    private Manifest() {}

    static Config resource(String kind) throws IOException {
        String text = Files.readString(KubernetesManifestTest.TARBALL.resolve("share/kubernetes/balsa.yaml"));
        for (Object document : new Yaml().loadAll(text)) {
            Config resource =
                    ConfigValueFactory.fromAnyRef(document).atKey("root").getConfig("root");
            if (resource.getString("kind").equals(kind)) {
                return resource;
            }
        }
        throw new AssertionError("the manifest has no " + kind);
    }

    /** For each path in a member's container at which a key of the Secret appears, that key. */
    public static Map<String, String> secretFiles(int id, List<String> keys) throws IOException {
        Config pod = resource("StatefulSet").getConfig("spec.template.spec");
        Map<String, String> files = new TreeMap<>();
        for (Config mount : pod.getConfigList("containers").getFirst().getConfigList("volumeMounts")) {
            Config secret = pod.getConfigList("volumes").stream()
                    .filter(volume -> volume.getString("name").equals(mount.getString("name")))
                    .filter(volume -> volume.hasPath("secret"))
                    .map(volume -> volume.getConfig("secret"))
                    .findAny()
                    .orElse(ConfigFactory.parseString("items = []"));
            String at = mount.getString("mountPath");
            filesOf(secret, keys).forEach((path, key) -> {
                if (!mount.hasPath("subPathExpr")) {
                    files.put(at + "/" + path, key);
                } else if (path.equals(mount.getString("subPathExpr").replace("$(NODE_ID)", String.valueOf(id)))) {
                    files.put(at, key);
                }
            });
        }
        return files;
    }

    private static Map<String, String> filesOf(Config secret, List<String> keys) {
        Map<String, String> files = new TreeMap<>();
        if (secret.hasPath("items")) {
            secret.getConfigList("items").forEach(item -> files.put(item.getString("path"), item.getString("key")));
        } else {
            keys.forEach(key -> files.put(key, key));
        }
        return files;
    }
}
