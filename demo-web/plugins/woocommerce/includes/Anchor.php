<?php

declare(strict_types=1);

namespace MedProof;

/** An anchor (trust file). This class reads its dates; it verifies no signature. The layout is in MedProof's docs/reference/format.md, section 4. */
final class Anchor
{
    private const PRELUDE = "MPRF\x03\x00\x01";
    private const PRELUDE_AND_CHAIN_ID_BYTES = 7 + 32;
    private const HEADER_BYTES = 227;
    private const VALIDATOR_BYTES = 36;
    private const WARNING_SECONDS = 30 * 86400;
    private const CLOCK_TOLERANCE_SECONDS = 3600;

    private string $bytes;
    /** The prelude, chain id, name, demo flag and trusting period, which a renewal must not change. */
    private string $fixedFields;
    private int $height;
    private int $begins;
    private int $periodSeconds;

    private function __construct()
    {
    }

    /** Returns null unless the text is a well-formed anchor in Base64. */
    public static function fromBase64(string $text): ?self
    {
        $bytes = (string) base64_decode($text, true);
        $nameAt = self::PRELUDE_AND_CHAIN_ID_BYTES;
        if (strlen($bytes) <= $nameAt || strpos($bytes, self::PRELUDE) !== 0) {
            return null;
        }
        $demoFlagEnd = $nameAt + 1 + ord($bytes[$nameAt]) + 1;
        $headerAt = $demoFlagEnd + 2;
        $setAt = $headerAt + self::HEADER_BYTES;
        if (strlen($bytes) < $setAt + 2 || unpack('n', $bytes, $demoFlagEnd)[1] !== self::HEADER_BYTES) {
            return null;
        }
        $periodAt = $setAt + 2 + unpack('n', $bytes, $setAt)[1] * self::VALIDATOR_BYTES;
        if (strlen($bytes) !== $periodAt + 8) {
            return null;
        }
        $header = unpack('Jheight/Jtime', $bytes, $headerAt + self::PRELUDE_AND_CHAIN_ID_BYTES);
        $anchor = new self();
        $anchor->bytes = $bytes;
        $anchor->fixedFields = substr($bytes, 0, $demoFlagEnd) . substr($bytes, $periodAt);
        $anchor->height = $header['height'];
        $anchor->begins = intdiv($header['time'], 1000);
        $anchor->periodSeconds = intdiv(unpack('J', $bytes, $periodAt)[1], 1000);
        return $anchor;
    }

    public function toBase64(): string
    {
        return base64_encode($this->bytes);
    }

    public function fingerprint(): string
    {
        return substr(hash('sha256', $this->bytes), 0, 20);
    }

    /** Returns the Unix time after which new visitors get no answer. */
    public function ends(): int
    {
        return $this->begins + $this->periodSeconds;
    }

    /** Returns true after a quarter of the period. That leaves three quarters for somebody to log in. */
    public function needsRenewal(int $now): bool
    {
        return $now >= $this->begins + intdiv($this->periodSeconds, 4);
    }

    public function needsWarning(int $now): bool
    {
        return $now >= $this->ends() - min(self::WARNING_SECONDS, intdiv($this->periodSeconds, 4));
    }

    /** Returns true if this is a later anchor of the same chain, on the same terms, and `$previous` has not expired. */
    public function canReplace(self $previous, int $now): bool
    {
        return $this->fixedFields === $previous->fixedFields
            && $this->height > $previous->height
            && $this->begins > $previous->begins
            && $this->begins <= $now + self::CLOCK_TOLERANCE_SECONDS
            && $now <= $previous->ends();
    }
}
