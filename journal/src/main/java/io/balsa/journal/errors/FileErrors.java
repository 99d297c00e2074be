package io.balsa.journal.errors;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Keeps the reason of a file system error where the JDK would drop it. */
public final class FileErrors {
    private FileErrors() {}

    /** The message of a failure. For the most common errors the JDK's own message is only the name of the file, so the reason is added. */
    public static String describe(Throwable failure) {
        String message = failure.getMessage();
        if (message == null) {
            return failure.toString();
        }
        if (!(failure instanceof FileSystemException ofFile) || ofFile.getReason() != null) {
            return message;
        }
        return switch (ofFile) {
            case AccessDeniedException _ -> message + ": permission denied";
            case NoSuchFileException _ -> message + ": no such file or directory";
            case FileAlreadyExistsException _ -> message + ": exists already";
            case NotDirectoryException _ -> message + ": not a directory";
            case DirectoryNotEmptyException _ -> message + ": directory not empty";
            default -> failure.toString();
        };
    }

    /** As {@link Files#exists}, which also answers no when the disk fails or access is denied. This throws then. */
    public static boolean exists(Path path) throws IOException {
        try {
            Files.readAttributes(path, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException missing) {
            return false;
        }
    }
}
