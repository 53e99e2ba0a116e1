import { useEffect, useState } from 'preact/hooks';

/** Must match the style sheet's breakpoint. */
const query = '(max-width: 760px)';

export function useIsPhone(): boolean {
  const [isPhone, setPhone] = useState(() => matchMedia(query).matches);
  useEffect(() => {
    const media = matchMedia(query);
    const update = () => setPhone(media.matches);
    media.addEventListener('change', update);
    return () => media.removeEventListener('change', update);
  }, []);
  return isPhone;
}
