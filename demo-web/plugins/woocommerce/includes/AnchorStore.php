<?php

declare(strict_types=1);

namespace MedProof;

/** The anchor in use and the outcome of its last renewal. Uploading the plug-in with another anchor starts afresh. */
final class AnchorStore
{
    private const OPTION = 'medproof_renewal';

    private Anchor $installed;

    public function __construct(Anchor $installed)
    {
        $this->installed = $installed;
    }

    public function current(): Anchor
    {
        return Anchor::fromBase64($this->state()['anchor']) ?? $this->installed;
    }

    /** Returns true once a renewal has seen two conflicting signed headers. */
    public function hasFork(): bool
    {
        return $this->state()['fork'];
    }

    /** Returns the Unix time of the last attempt if it failed, and otherwise 0. */
    public function failedAt(): int
    {
        return $this->state()['failed_at'];
    }

    public function saveRenewed(Anchor $anchor): void
    {
        update_option(self::OPTION, ['anchor' => $anchor->toBase64(), 'failed_at' => 0] + $this->state());
    }

    public function saveFailure(bool $isFork): void
    {
        update_option(self::OPTION, ['fork' => $isFork || $this->hasFork(), 'failed_at' => time()] + $this->state());
    }

    /** @return array{installed: string, anchor: string, fork: bool, failed_at: int} */
    private function state(): array
    {
        $initial = ['installed' => $this->installed->fingerprint(), 'anchor' => '', 'fork' => false, 'failed_at' => 0];
        $stored = get_option(self::OPTION);
        return is_array($stored) && ($stored['installed'] ?? null) === $initial['installed'] ? $stored + $initial : $initial;
    }
}
